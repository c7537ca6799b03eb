"""`--no-programs`, for `make check`: a test is left out at the moment that it or one of its fixtures starts a program.

So there is no list and no marker to keep up to date. `make unit` runs these tests to their end.
"""

import sys

import pytest

STARTS = {"subprocess.Popen", "os.exec", "os.fork", "os.forkpty", "os.posix_spawn", "os.system"}
REASON = "starts a program"


class NoPrograms:
    """A plugin of pytest that refuses to start programs while tests run."""

    def __init__(self):
        self.is_testing = self.has_refused = False
        sys.addaudithook(self.audit)

    def audit(self, event, _arguments):
        if event in STARTS and self.is_testing:
            self.has_refused = True
            pytest.skip(REASON)

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_protocol(self):
        self.is_testing, self.has_refused = True, False
        try:
            return (yield)
        finally:
            self.is_testing = False

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self, item):
        """A refusal that is caught, or happens in a thread, can also end as a failure."""
        report = yield
        if self.has_refused and (report.failed or report.when == "call"):
            report.outcome, report.longrepr = "skipped", (str(item.path), 0, REASON)
        return report

    def pytest_report_teststatus(self, report):
        if report.skipped and REASON in report.longreprtext:
            return "left to `make unit`", "", ""
        return None


def pytest_addoption(parser):
    parser.addoption("--no-programs", action="store_true", help="leave out the tests that start a program")


def pytest_configure(config):
    if config.getoption("--no-programs", False):
        config.pluginmanager.register(NoPrograms())
