"""The exception of a failed program is shown, also if many lines follow it."""

from ansible_collections.tandem.platform.plugins.module_utils.services.build_sandbox import Done, outcome
from ansible_collections.tandem.platform.plugins.module_utils.services.causes import excerpt


def journal(process, *lines):
    return [f"Dec 26 10:00:00 node1 {process}: {line}" for line in lines]


def traceback(process, *message):
    frame = [
        '  File "/site/settings.py", line 7, in <module>',
        "    settings = Settings()",
        "               ^^^^",
    ]
    return journal(process, "Traceback (most recent call last):", *frame, *message)


RESTARTS = journal("systemd[1]", *["web@1.service: Scheduled restart job"] * 20)


def test_the_exception_of_a_worker_and_not_that_of_gunicorn():
    cause = traceback("web@1[8]", "ValidationError: 1 validation error", "TITLE", "  Field required")
    halt = traceback("web@1[7]", "gunicorn.errors.HaltServer: <HaltServer 'Worker failed to boot.' 3>")
    shown = excerpt("\n".join([*cause, *halt, *cause, *halt, *RESTARTS]))
    before, _, after = shown.partition("\nIts last lines:\n")
    assert before.splitlines()[1:] == [line.partition("]: ")[2] for line in cause[1:]]
    assert after.splitlines() == RESTARTS[-15:]


def test_an_error_of_node():
    error = journal(
        "web@1[8]", "throw err;", "Error: Cannot find module 'pg'", "    at load (node:internal:1:2)"
    )
    assert "Error: Cannot find module 'pg'" in excerpt("\n".join([*error, *RESTARTS]))


def test_a_log_that_ends_with_its_cause_is_not_repeated():
    log = "\n".join(traceback("web@1[8]", "KeyError: 'MAIL'"))
    assert excerpt(log) == log


def test_the_output_of_a_build_is_without_that_of_systemd():
    printed = (
        "Running as unit: run-1.service\n\x1b[31mno\x1b[0m\nFinished with result: oom-kill\nCPU time: 1s\n"
    )
    assert outcome(printed, 1) == Done("no", "the host has not enough memory for it")
    assert outcome("Finished with result: success\n", 0) == Done("")
