"""Pages and dashboards of the project."""

import pytest

from tests.unit.derive.conftest import PROJECT

MIB = 1024**2


def save(case, name, content):
    case.files[f"{PROJECT}/{name}"] = content.decode(errors="surrogateescape")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_pages_as_editors_save_them(case, encoding):
    save(case, "a b.htm", "<h1>Ошибка {{ x</h1>\r\n".encode(encoding))
    case.platform["platform_error_pages"] = {404: "a b.htm", "maintenance": f"{PROJECT}/a b.htm"}
    pages = case.platform_views["views"]["msk-edge1"]["nginx"]["error_pages"]
    assert pages == {"404": f"{PROJECT}/a b.htm", "maintenance": f"{PROJECT}/a b.htm"}


@pytest.mark.parametrize(
    ("pages", "content", "key", "what", "fix"),
    [
        ({418: "page"}, b"x", ".418", "'418' is not a page", "write one of 400, 401"),
        ({404: "other"}, b"x", ".404", '"other" is not a readable file', "put the file there"),
        ({404: "apps/users"}, b"x", ".404", "is not a readable file", "put the file there"),
        ({404: "page"}, b"\n", ".404", '"page" is empty', "remove the key"),
        ({404: "page"}, "Ошибка".encode("cp1251"), ".404", "is not text in UTF-8", "save it as UTF-8"),
        ({404: "page"}, "x".encode("utf-16-le"), ".404", "is not text in UTF-8", "save it as UTF-8"),
        ({404: "page", 500: "page"}, b"x" * (MIB + 1), ".500", "more than 2 MiB", "smaller"),
        ("page", b"x", "", "is not a mapping", "write a mapping"),
    ],
    ids=["status", "missing", "folder", "empty", "encoding", "no mark", "large", "no mapping"],
)
def test_wrong_pages(case, pages, content, key, what, fix):
    save(case, "page", content)
    case.platform["platform_error_pages"] = pages
    (problem,) = case.problems
    assert problem.where == f"platform_error_pages{key}"
    assert what in problem.what and fix in problem.fix


def test_only_listed_dashboards_are_added(case):
    assert case.platform_views["dashboards"] == []
    save(case, "boards/sales.json", b'{"title": "Sales {{x}}"}')
    case.platform["platform_dashboards"] = ["boards/sales.json"]
    assert case.platform_views["dashboards"] == [f"{PROJECT}/boards/sales.json"]


@pytest.mark.parametrize(
    ("name", "content", "what"),
    [
        ("b.json", b"{", "is not a dashboard"),
        ("b.json", b'{"dashboard": {"title": "B"}}', "is not a dashboard"),
        ("b.json", b'\xef\xbb\xbf{"title": "B"}', "is not a dashboard"),
        ("b.txt", b'{"title": "B"}', "is not a dashboard"),
        ("other/a.json", b'{"title": "B"}', 'has the same file name as "a.json"'),
    ],
)
def test_wrong_dashboards(case, name, content, what):
    save(case, "a.json", b'{"title": "A"}')
    save(case, name, content)
    case.platform["platform_dashboards"] = ["a.json", name]
    (problem,) = case.problems
    assert (problem.where, problem.what) == ("platform_dashboards[1]", f'"{name}" {what}')
