"""Commands read what they were asked for, in pages that fit a response."""
import json
import shutil
from pathlib import Path
from urllib.parse import parse_qsl

import pytest
from registries import Front, record, referrer, run

TOO_LARGE = 422, {"error_code": 42209, "message": "The response is too large"}
PATTERNS = ["orders", "Orders", "nickname", "nick*", "gone", "o*", "*dd", ":.eu:*", ":*:pro*", "../ü %2F", "draft*", "configured", "far", "secret*"]


def exported(front, pattern):
    run("export", front, "--folder", "part", "--only", pattern)
    files = {path: path.read_text() for path in Path("part").rglob("*") if path.is_file()}
    shutil.rmtree("part")
    assert files
    return files


def as_over_a_table(call):
    status, body = call.forward()
    return status, body | {"alone": False} if call.path.startswith("/x/refusals") else body


def test_a_pattern_finds_a_subject_that_has_only_settings(source):
    for name in ("cart", "other", "third"):
        source.register(name, '"int"')
    source.configure("configured", compatibility="NONE")
    for number, (registry, pattern) in enumerate([(source, "c*"), (source, "*red"), (Front(source, as_over_a_table), "conf*")]):
        ended = run("export", registry, "--folder", f"part{number}", "--only", pattern)
        assert ended.answer["settings"] == 1 and "may miss" not in ended.notes, pattern
        assert "matches no subject" in run("export", registry, "--folder", "none", "--only", "absent*", status=1).notes


def test_a_part_is_the_same_whether_it_is_read_alone_or_cut_from_the_whole(rich):
    rich.register(":.us:base", record("Base"))
    rich.must("POST", "/subjects/drafted/drafts", referrer("Base", ":.us:base"))
    rich.register("far", **referrer("Base", ":.us:base"))
    rich.configure("configured", compatibility="NONE")
    rich.must("POST", "/dek-registry/v1/keks", {"name": "kek", "kmsType": "local-kms", "kmsKeyId": "example"})
    for subject in ("secrets", "unrelated"):
        rich.must("POST", "/dek-registry/v1/keks/kek/deks", {"subject": subject, "encryptedKeyMaterial": "AAAA"})
    rich.register("unrelated", record("Unrelated"))
    seen = []

    def watch(call):
        status, body = as_over_a_table(call)
        seen.append(call.path + json.dumps(body))
        return status, body

    watched = Front(rich, watch)
    # A server without the list of all drafts is read as a whole.
    earlier = Front(rich, lambda call: (404, {}) if call.path.startswith("/x/drafts") else call.forward())
    for pattern in PATTERNS:
        assert exported(watched, pattern) == exported(earlier, pattern), pattern
        assert not [text for text in seen if "/x/inventory" in text or "Unrelated" in text], pattern
    assert "matches no subject" in run("export", rich, "--folder", "none", "--only", "absent", status=1).notes
    assert "--also names" in run("export", watched, "--folder", "some", "--only", "conf*", "--also", "configured").notes


@pytest.mark.parametrize("most", [None, 40])
def test_subjects_are_listed_in_pages_that_fit(source, most):
    names = [f"s{number:03}" for number in range(120)]
    for name in names:
        source.register(name, '"int"')

    def limited(call):
        status, body = call.forward()
        return TOO_LARGE if call.path.startswith("/subjects?") and len(body) > most else (status, body)

    registry = Front(source, limited) if most else source
    assert run("subjects", registry).answer == names
    assert run("export", registry, "--bundle", "all.jsonl").answer["subjects"] == len(names)


def test_a_registry_with_limits_but_no_offsets_is_listed_whole(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    names = [f"s{number:03}" for number in range(250)]

    def answer(call):
        return 200, names[: int(dict(parse_qsl(call.path.partition("?")[2])).get("limit", len(names)))]

    assert run("subjects", Front(None, answer)).answer == names
