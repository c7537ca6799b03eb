"""What the playbook's process loads for those of the tasks."""

import gc
import subprocess
import sys

from ansible_collections.tandem.platform.plugins.plugin_utils.controller import preload

from tests.support.playbook import ROOT

# Before the first import from the collection, which this process has imported already.
PROGRAM = """
import sys
from ansible.plugins.loader import filter_loader, init_plugin_loader
init_plugin_loader([sys.argv[1]])
from ansible_collections.tandem.platform.plugins.plugin_utils.controller import preload
preload.load_common()
assert "map" in filter_loader._cached_non_collection_wrappers
assert "ansible_collections.tandem.platform.plugins.filter.status_report" in sys.modules
"""


def test_the_common_template_is_sound_and_loads_the_filters():
    subprocess.run([sys.executable, "-c", PROGRAM, ROOT / "collections"], check=True)


def test_present_objects_are_no_longer_collected():
    before = gc.get_freeze_count()
    preload.keep_memory_shared()
    try:
        assert gc.get_freeze_count() > before
    finally:
        gc.unfreeze()
