# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""The variables of previews that are not isolated: they keep all that does not look like a credential or an address.

No new preview gets these rules. Existing ones may need the variables to start.
"""

from __future__ import annotations

import re
from typing import Any

from .variables import CONSTANT, CREDENTIAL, Own, Verdict

REFERENCE = re.compile(r"\$?\$\{[^{}]*\}")
LOCAL = re.compile(r"(https?://)?(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])(?![\w.-])")
# What can lead to another system: a URL, a mail address, a host name, an IP address. Also an expression of Ansible,
# whose value is unknown.
OUTWARD = re.compile(
    r"://|@|\{[{%]|(?<![\w.])[\w-]+(\.[\w-]+)*\.[a-z]{2,}(?!\w|\.\w)"
    r"|(?<![\w.])\d+(\.\d+){3}(?![\w-]|\.\w)"
)
PLACE = re.compile(r"(^|_)(E?MAIL|SMTP|WEBHOOK)S?(_|$)|(^|_)(ADDR|ADDRESS|ENDPOINT|HOST|SERVER)(S|ES)?$")
# Names of code have dots, too: DJANGO_SETTINGS_MODULE=shop.settings.
CODE = re.compile(r"(^|_)(APP|CLASS|MODULE|PACKAGE|SETTINGS|WORKER)$")
RANDOM = re.compile(r"(?=.*\d)(?=.*[A-Za-z])[\w+/=-]{20,}")


def earlier_value(variable: str, value: Any, own: Own) -> Any:
    """Return the value of a variable in such a preview, or a `Verdict`."""
    text = REFERENCE.sub("", value) if isinstance(value, str) else ""
    if value is not None and CONSTANT.fullmatch(text):
        return value
    if CREDENTIAL.search(variable.upper()) or RANDOM.fullmatch(text):
        return Verdict.SECRET
    if value is None or leads_out(variable, own.with_name(value), own.hostname):
        return Verdict.UNSET
    return own.with_name(value)


def leads_out(variable: str, value: str, hostname: str) -> bool:
    """Return whether a variable can lead to another system, such as a mail server."""
    text = LOCAL.sub("", REFERENCE.sub("", value))
    text = re.sub(rf"(https?://)?(?<![\w.-]){re.escape(hostname)}(?![\w-]|\.\w)", "", text)
    if PLACE.search(variable.upper()):
        return bool(re.search(r"\w", text))
    return bool(OUTWARD.search(text)) and not (CODE.search(variable.upper()) and "/" not in text)
