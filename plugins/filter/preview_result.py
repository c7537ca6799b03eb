# Copyright The Tandem authors
# SPDX-License-Identifier: Apache-2.0
"""What a person needs to know after a preview was deployed or removed."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

DOCUMENTATION = r"""
name: preview_result
short_description: What a person needs to know after a preview was deployed or removed
description:
  - Returns the address of a preview, when it expires, and which variables it lacks.
options:
  _input:
    description: C(platform.previews).
    type: dict
    required: true
  names:
    description: The name of its service; none if there was no preview.
    type: list
    elements: str
    required: true
author:
  - The Tandem authors
"""

EXAMPLES = r"""
text: "{{ platform.previews | tandem.platform.preview_result(['pr-cart-1a2b3c']) }}"
"""

RETURN = r"""
_value:
  description: Lines of text.
  type: str
"""


def preview_result(previews: Mapping[str, Any], names: Sequence[str]) -> str:
    """Return the lines."""
    found = next((preview for preview in previews["active"] if preview["name"] in names), None)
    if found is None:
        return "The preview was removed." if names else "There was no preview of this branch."
    end = time.strftime("%Y-%m-%d %H:%M UTC", time.gmtime(found["expires"]))
    lines = [f"{found['url']}  until {end}"]
    if found["unset"]:
        lines.append(
            f"It lacks variables that are not known to be harmless: {', '.join(found['unset'])}. To set them: "
            "platform_previews.environment"
        )
    if found["left_out"]:
        lines.append(
            f"It lacks parts whose commands can lead to other systems: {', '.join(found['left_out'])}"
        )
    return "\n".join(lines)


class FilterModule:
    """The filter, for Ansible."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Return filters by name."""
        return {"preview_result": preview_result}
