"""Make the agent importable as it is on its host, and the tests' own modules by name."""

import sys
from pathlib import Path

HERE = Path(__file__).parent
sys.path[:0] = [str(HERE), str(HERE.parents[2] / "roles/redis/files")]
