"""Only the key with the expected fingerprint reaches the hosts."""

import pytest
from ansible_collections.tandem.platform.plugins.plugin_utils.upstream.download import DownloadError
from ansible_collections.tandem.platform.plugins.plugin_utils.upstream.repository_keys import (
    WrongKey,
    fetch,
    select,
)

from tests.support import pgp
from tests.support.log_archive import served


@pytest.fixture(scope="module")
def keys():
    """The texts of two keys by their fingerprints, and one block with both."""
    with pgp.keyring() as ring:
        names = [ring.generate("First", "rsa2048"), ring.generate("Second")]
        return {name: ring.gpg("--armor", "--export", name) for name in names}, ring.gpg(
            "--armor", "--export"
        )


@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
def test_other_keys_in_the_file_are_left_out(keys, line_end):
    each, both = keys
    for text in (both, "".join(each.values()), both.replace("-----\n\n", "-----\nComment: a b\n\n")):
        for name in each:
            key = select(text.replace("\n", line_end).encode(), name)
            assert pgp.fingerprints(key) == [name]
            assert key == select(each[name].encode(), name) == select(key.encode(), name)


@pytest.mark.parametrize("name", ["a", "ab", "abc"])
def test_gnupg_reads_keys_of_each_length(name):
    with pgp.keyring() as ring:
        found = ring.generate(name)
        assert pgp.fingerprints(select(ring.gpg("--armor", "--export").encode(), found)) == [found]


def test_another_key_is_refused_with_its_fingerprint(keys):
    (first, text), (second, _) = keys[0].items()
    with pytest.raises(WrongKey, match=f"its fingerprint is {first}, not {second}"):
        select(text.encode(), second)


def test_what_is_no_key_is_refused(keys):
    name, text = next(iter(keys[0].items()))
    for content in (b"", b"<html>Not found</html>", b"\xff\xfe", "\n".join(text.splitlines()[:4]).encode()):
        with pytest.raises(WrongKey, match="not a public key"):
            select(content, name)


def test_a_failed_download_uses_the_last_one_but_a_wrong_key_does_not(keys, tmp_path):
    (name, text), (_, other) = keys[0].items()
    file, cache = tmp_path / "gpg.key", tmp_path / "cache"
    with served(tmp_path) as address:
        url = f"{address}/gpg.key"
        with pytest.raises(DownloadError):
            fetch(url, name, cache)
        file.write_text(text)
        key, warning = fetch(url, name, cache)
        assert (pgp.fingerprints(key), warning) == ([name], "")
        file.write_text(other)
        with pytest.raises(WrongKey):
            fetch(url, name, cache)
        file.unlink()
        assert fetch(url, name, cache) == (
            key,
            f"{url} answers with status 404; using the key of the last download",
        )
