"""The journal of a host gets no words of the user's commands, which can be secrets."""

# The library with which a module logs, if it is installed.
LIBRARY = {
    "__init__.py": "",
    "daemon.py": "def booted():\n    return True\n",
    "journal.py": "import os\nsendv = None\n"
    "def send(MESSAGE, **_):\n    print(MESSAGE, file=open(os.environ['LOG'], 'a'))\n",
}


def test_a_command_is_not_in_the_journal(player, tmp_path):
    (tmp_path / "systemd").mkdir()
    for name, text in LIBRARY.items():
        (tmp_path / "systemd" / name).write_text(text)
    tasks = [
        {
            "name": "Run",
            "tandem.platform.service_command": {"name": "web", "command": ["env", "key=k3y-0123"]},
        },
        {"name": "Other", "tandem.platform.release_history": {}},
    ]
    log = tmp_path / "journal"
    done = player.play(tasks, "--check", environment={"PYTHONPATH": str(tmp_path), "LOG": str(log)})
    assert done.rc == 0 and done["Run"]["changed"], done.output
    assert "Invoked" in log.read_text() and "k3y-0123" not in log.read_text()
