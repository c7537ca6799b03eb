"""After a boot, the other units wait for the web services."""

import runpy
from pathlib import Path

PROGRAM = runpy.run_path(
    str(Path(__file__).resolve().parents[3] / "roles/haproxy/files/wait_for_services.py")
)
STATISTICS = """# pxname,svname,status,check_status
svc_users,i1,DOWN,L4CON
svc_users,i2,UP,* L7OK
svc_orders,i1,UP 1/2,INI
svc_orders,i0,MAINT,
route_users,msk1,DOWN,L7STS

"""


def test_only_a_passed_check_counts():
    assert PROGRAM["waiting"](STATISTICS) == ["orders"]


def test_the_wait_ends_without_haproxy(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr("sys.argv", ["", str(tmp_path / "missing.sock"), "0"])
    PROGRAM["main"]()
    assert capsys.readouterr().out == "No longer waiting for HAProxy.\n"
