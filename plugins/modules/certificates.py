#!/usr/bin/python
# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""Documentation of the action plugin of the same name; nothing runs on a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: certificates
short_description: Issue the certificates of a host that are missing or due
description:
  - Creates or renews the platform CA, then the certificates of the host. Existing keys stay.
  - Changes files in the secret store on the controller, and connects to no host. Check mode only reports.
options:
  items:
    description: Items as in C(certificates_items) of role certificates.
    type: list
    elements: dict
    default: []
  directory:
    description: The secret store.
    type: str
    required: true
  ca_name:
    description: Common name of the CA.
    type: str
    required: true
  ca_valid_days:
    description: Validity of the CA in days.
    type: int
    required: true
  valid_days:
    description: Validity of certificates in days.
    type: int
    required: true
  renew_days:
    description: Days before the expiry at which a certificate is renewed.
    type: int
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
- name: Issue missing and expiring certificates
  tandem.platform.certificates:
    items: "{{ certificates_items }}"
    directory: "{{ platform_secrets_dir }}"
    ca_name: Internal CA
    ca_valid_days: 3650
    valid_days: 825
    renew_days: 30
"""

RETURN = r"""
authority:
  description: Why the CA was created or renewed; empty if it was not.
  type: str
  returned: success
issued:
  description: Why each certificate was issued, by the name of its item.
  type: dict
  returned: success
"""
