# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Look up the checksum and the sizes of an archive for a volume."""

# Ansible ships no type information.
# mypy: disable-error-code="import-untyped, misc"

from __future__ import annotations

import hashlib
import lzma
import tarfile
import zlib
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

DOCUMENTATION = r"""
name: volume_archive
short_description: Checksum and sizes of an archive for the module volume_import
description:
  - Fails for a tar archive that is cut off, which C(tar) does not always notice.
  - Of formats that Python can't read as tar, it takes the size of the file for that of the content.
options:
  _terms:
    description: Paths of files on the controller.
    type: list
    elements: str
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Read the archive
  ansible.builtin.set_fact:
    volume_archive: "{{ lookup('tandem.platform.volume_archive', 'uploads.tar') }}"
"""

RETURN = r"""
_raw:
  description: For each file C(checksum), and its size in bytes, C(packed) and C(unpacked).
  type: list
  elements: dict
"""

BLOCK_BYTES = 4096  # of usual file systems


def described(path: Path) -> dict[str, Any]:
    """Return what the lookup returns for a file. Raises AnsibleError."""
    size = path.stat().st_size
    try:
        unpacked = _unpacked(path) if not size or tarfile.is_tarfile(path) else size
    except (tarfile.TarError, EOFError, OSError, zlib.error, lzma.LZMAError) as error:
        raise AnsibleError(
            f"{path} is incomplete ({str(error).splitlines()[0]}). Nothing was changed. Next: write or copy it again"
        ) from None
    with path.open("rb") as file:
        checksum = hashlib.file_digest(file, "sha256").hexdigest()
    return {"checksum": checksum, "packed": size, "unpacked": unpacked}


def _unpacked(path: Path) -> int:
    if not path.stat().st_size:
        raise EOFError("it is empty")
    with tarfile.open(path) as archive:
        blocks = sum(member.size // BLOCK_BYTES + 1 for member in archive)
        archive.fileobj.seek(archive.offset)
        if archive.fileobj.read(tarfile.BLOCKSIZE) != bytes(tarfile.BLOCKSIZE):
            raise EOFError("it lacks the end of a tar archive")
    return blocks * BLOCK_BYTES


class LookupModule(LookupBase):
    """The lookup `tandem.platform.volume_archive`."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the description of each file. Raises AnsibleError."""
        return [described(self._path(term, variables or {})) for term in terms]

    def _path(self, term: str, variables: dict[str, Any]) -> Path:
        path = self.find_file_in_search_path(variables, "files", term, ignore_missing=True)
        if not path:
            raise AnsibleError(f"The archive {term} does not exist.")
        return Path(path)
