"""Each round has new hosts and a seed of its own."""


def pytest_addoption(parser):
    parser.addoption("--seed", type=int, default=1, help="the seed of the first round")
    parser.addoption("--seeds", type=int, default=1, help="the number of rounds")


def pytest_generate_tests(metafunc):
    first, count = (metafunc.config.getoption(name) for name in ("--seed", "--seeds"))
    metafunc.parametrize("seed", range(first, first + count))
