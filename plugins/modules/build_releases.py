#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: build_releases
short_description: Build releases of services' apps, on the controller
description:
  - Builds a release of each app. A release contains the app's own wheel, those of its local packages and those in its
    lock file, all for the hosts' Python and machine; the controller may have others.
  - Warns about files of an app that its build settings leave out.
  - A release's id is a hash of all its inputs. A release in the user's cache folder
    (C(~/.cache/tandem/releases)) is not built again, and then no package index is used.
  - Downloads with pip and its settings on this machine. All packages must be locked with hashes.
  - Build backends are locked too, by the project's C(build-requirements.lock) or else by the collection's own lock,
    which has hatchling, setuptools, flit-core, pdm-backend, poetry-core, and hatch-vcs and setuptools-scm for versions
    from git tags.
  - Builds in a sandbox without network if the controller has bubblewrap.
  - An app folder whose C(tool.tandem.assets) names a folder with C(package.json) and C(package-lock.json) has
    static files. C(npm ci) and C(npm run build) run in a copy of it before the wheel is built; the content of
    C(dist), except C(manifest.json), is stored for M(tandem.platform.static_files).
  - Dependencies without a wheel and build commands are left to M(tandem.platform.host_builds).
  - Writes the lock of a runtime, and the digest of an image with a tag, if they are not locked yet.
  - Connects to no host. Builds releases in check mode, too.
options:
  apps:
    description: The apps, C(platform.apps) of M(tandem.platform.derive).
    type: list
    elements: dict
    required: true
    suboptions:
      service:
        description: The service's name.
        type: str
        required: true
      source_kind:
        description:
          - Type of C(source). C(folder) has a Python project and a C(requirements.lock) with hashes; its
            C(tool.tandem.local) lists folders of packages that are built too. C(wheel) is a wheel file with its
            lock beside it (C(<wheel>.lock)). C(requirement) has only a lock, named C(name==version.lock).
          - Programs that are no Python packages are an C(archive), or with C(folder) a single file, or a folder with
            C(package.json) and C(package-lock.json).
          - A C(site) is a folder with C(index.html), or with a C(package.json) whose script C(build) writes one. Its
            release has only static files.
          - An C(image) is a reference, an archive of C(docker save), or a folder that Docker or buildah builds.
        type: str
        choices: [archive, folder, wheel, requirement, site, image]
        required: true
      source:
        description: A path; for a requirement, the path of its lock file without C(.lock).
        type: str
        required: true
      python:
        description: The hosts' Python.
        type: str
        default: "3.13"
      machine:
        description: The hosts' machine, as printed by C(uname -m), if I(machines) does not have it.
        type: str
        default: x86_64
      image:
        description: What the catalog says about an image, such as the options of its Dockerfile.
        type: dict
        default: {}
      settings:
        description: What the catalog says about the release, such as its runtime and build commands.
        type: dict
        default: {}
  machines:
    description:
      - By service and machine the hosts, from P(tandem.platform.service_machines#filter). A service whose hosts have
        different machines is refused.
    type: dict
    default: {}
  cache:
    description: The folder of wheels and releases; default is in the user's cache.
    type: path
  secrets_directory:
    description: The secret store, which is hidden from builds.
    type: path
    default: ""
  reads:
    description:
      - Names of environment variables, and paths, that builds may read besides the basic ones; the variable
        C(platform_build_reads). Without it, builds can read the environment and the home folder.
    type: list
    elements: str
  untrusted:
    description:
      - Services whose code is that of a branch. Its links, local packages and locks can't leave its repository, and its
        builds need the sandbox, in which they see only programs and I(reads).
    type: list
    elements: str
    default: []
  last_deployments:
    description:
      - For each host, C(last_deployments) of the result of M(tandem.platform.host_state). A service that was
        rolled back keeps its earlier release until its app gives a release that was not rejected.
    type: list
    elements: dict
    default: []
notes:
  - Use it with C(run_once).
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Build the releases
  tandem.platform.build_releases:
    apps: "{{ platform.apps }}"
  run_once: true
  register: built
"""

RETURN = r"""
releases:
  description:
    - By service, C(id), C(archive) (the path of the release's description on the controller) and C(static)
      (that of its archive of static files, empty where it has none).
  type: dict
  returned: success
built:
  description: The services whose releases were not in the cache.
  type: list
  elements: str
  returned: success
on_hosts:
  description: The services whose releases need M(tandem.platform.host_builds).
  type: list
  elements: str
  returned: success
rolled_back:
  description: By service that keeps an earlier release after a rollback, the reason.
  type: dict
  returned: success
deployment:
  description:
    - What M(tandem.platform.instances) records with a new release, C(time), C(by), and by service
      C(commits) and C(rejected).
  type: dict
  returned: success
"""
