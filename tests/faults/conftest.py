"""A test with the argument `fault` runs for each of the `FAULTS` of its file, in as many rounds as are asked for."""


def pytest_addoption(parser):
    parser.addoption("--rounds", type=int, default=1, help="how often to run each fault")


def pytest_generate_tests(metafunc):
    if "fault" in metafunc.fixturenames:
        faults, rounds = metafunc.module.FAULTS, metafunc.config.getoption("--rounds")
        ends = ["", *(f"-{number}" for number in range(2, rounds + 1))]
        metafunc.parametrize(
            "fault", faults * rounds, ids=[fault.name + end for end in ends for fault in faults]
        )
