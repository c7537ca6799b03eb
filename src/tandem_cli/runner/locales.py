"""A locale with which Ansible starts."""

from __future__ import annotations

import locale


def utf8() -> dict[str, str]:
    """Return variables for Ansible, which refuses locales without UTF-8 and those that are not installed."""
    try:
        locale.setlocale(locale.LC_ALL, "")
        encoding = locale.getlocale()[1] or ""
    except (locale.Error, ValueError):
        encoding = ""
    return {} if encoding.upper() in ("UTF-8", "UTF8") else {"LC_ALL": "C.UTF-8"}
