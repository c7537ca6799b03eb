#!/usr/bin/env bash
# Makes the Vagrant box tandem-debian-13 from Debian's cloud image. Run it once, before `vagrant up`.
set -euo pipefail

box=tandem-debian-13
images=https://cloud.debian.org/images/cloud/trixie/latest
# Not "genericcloud": its kernel has fewer drivers.
image=debian-13-generic-amd64.qcow2

fail() { echo "$*" >&2; exit 1; }

provider=${1:-}
case $provider in
  libvirt) format=qcow2 programs=(vagrant curl qemu-img) ;;
  virtualbox) format=vdi programs=(vagrant curl qemu-img VBoxManage) ;;
  *) fail "Usage: $0 libvirt|virtualbox" ;;
esac
[[ $(uname -m) == x86_64 ]] || fail "The box needs an x86-64 processor."
for program in "${programs[@]}"; do
  command -v "$program" >/dev/null || fail "Install $program first."
done

# Not in /tmp, which may be in memory.
work=$(mktemp -d "$HOME/tandem-box-XXXXXX")
vm=
trap '[[ -z $vm ]] || VBoxManage unregistervm "$vm" --delete || true; rm -rf "$work"' EXIT
cd "$work"
mkdir box seed

boxes=$(vagrant box list)
if grep -q "^$box  *($provider," <<<"$boxes"; then
  echo "Vagrant has the box $box already."
  exit
fi

echo "Downloading $images/$image"
for file in SHA512SUMS "$image"; do
  curl --fail --location --progress-bar --output "$file" "$images/$file"
done
checksum=$(sha512sum "$image" 2>/dev/null || shasum -a 512 "$image")
grep -qxF "$checksum" SHA512SUMS || fail "$image does not match Debian's checksum. Run this command again."

# The file system grows at the first boot.
qemu-img resize -q -f qcow2 "$image" 64G
qemu-img convert -f qcow2 -O "$format" "$image" "system.$format"

# The image has no login. cloud-init creates one from a second disk with the label CIDATA.
# Vagrant replaces its well-known key at the first login, but only if the key has this comment.
key=$(ssh-keygen -y -f "${VAGRANT_HOME:-$HOME/.vagrant.d}/insecure_private_key")
echo "instance-id: $box" >seed/meta-data
cat >seed/user-data <<END
#cloud-config
preserve_hostname: true
users:
  - name: vagrant
    shell: /bin/bash
    sudo: "ALL=(ALL) NOPASSWD:ALL"
    ssh_authorized_keys: ["$key vagrant insecure public key"]
END
qemu-img convert -O "$format" --image-opts driver=vvfat,dir=seed,label=CIDATA "seed.$format"

if [[ $provider == libvirt ]]; then
  mv system.qcow2 seed.qcow2 box
  echo '{"provider": "libvirt", "disks": [{"path": "system.qcow2"}, {"path": "seed.qcow2"}]}' >box/metadata.json
else
  # A box for VirtualBox is an exported machine.
  VBoxManage createvm --name "${work##*/}" --ostype Debian_64 --basefolder "$work" --register
  vm=${work##*/}
  VBoxManage modifyvm "$vm" --ioapic on --rtcuseutc on --nic1 nat
  VBoxManage storagectl "$vm" --name SATA --add sata --portcount 2
  VBoxManage storageattach "$vm" --storagectl SATA --port 0 --type hdd --medium "$work/system.vdi"
  VBoxManage storageattach "$vm" --storagectl SATA --port 1 --type hdd --medium "$work/seed.vdi"
  VBoxManage export "$vm" --output "$work/box/box.ovf"
  echo '{"provider": "virtualbox"}' >box/metadata.json
  # Without a serial port, the first boot can fail.
  cat >box/Vagrantfile <<'END'
Vagrant.configure("2") do |config|
  config.vm.provider "virtualbox" do |machine|
    machine.customize ["modifyvm", :id, "--uart1", "0x3F8", "4", "--uartmode1", "file", File::NULL]
  end
end
END
fi
tar -cf debian.box -C box .
vagrant box add --name "$box" debian.box
