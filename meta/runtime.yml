---
requires_ansible: ">=2.19.0,<2.23"
# Former names, also of the action plugins that modules have.
plugin_routing:
  modules:
    release:
      redirect: tandem.platform.build_releases
    releases:
      redirect: tandem.platform.install_releases
  action:
    release:
      redirect: tandem.platform.build_releases
    releases:
      redirect: tandem.platform.install_releases
