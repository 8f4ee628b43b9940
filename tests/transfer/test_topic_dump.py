"""Dumps of `_schemas`. They are of our own making; none comes from a broker."""
import json
import os
import time
from pathlib import Path

import pytest
from dumps import FORMS, dump, key, schema
from registries import STATE, Command, record, run

SUBJECTS = int(os.environ.get("REGISTRAR_IMPORT_SUBJECTS", 5000))


def ids(registry):
    versions = registry.versions()
    assert all(one["schema"] == record("R%d" % one["id"]) for one in versions.values())
    return {name: (one["id"], one["deleted"]) for name, one in versions.items()}


@pytest.mark.parametrize("form", FORMS)
def test_records_are_replayed_in_their_order(target, form):
    dump([
        ({"keytype": "NOOP"}, None),
        schema("a", 1, 1), schema("a", 2, 2), (key("DELETE_SUBJECT", "a"), {"version": 2}), schema("a", 3, 3),
        schema("b", 1, 4), schema("b", 1, 4, deleted=True),
        schema("purged", 1, 77), (key("SCHEMA", "purged", version=1), None), (key("DELETE_SUBJECT", "purged"), None),
        ({"keytype": "CONTEXT", "context": ".c"}, {"context": ".c"}),
        schema(":.c:a", 1, 5, deleted=True), (key("CLEAR_SUBJECT", ":.c:"), {"subject": ":.c:"}),
        (key("CONFIG", None), {"compatibilityLevel": "FULL"}), (key("CONFIG", "nickname"), {"alias": "a"}),
        (key("CONFIG", "a"), {"compatibilityLevel": "NONE"}), (key("CONFIG", "a"), None),
        (key("MODE", "a"), {"mode": "READONLY"}), (key("MODE", None), {"mode": "READWRITE"}), (key("KEK", None), {"name": "k"}),
    ], form)
    for _ in range(2):
        assert '"KEK" are not imported' in run("import", target, "--from-topic-dump", "dump").notes
    assert ids(target) == {("a", 1): (1, True), ("a", 2): (2, True), ("a", 3): (3, False), ("b", 1): (4, True)}
    assert target.must("GET", "/config/a?defaultToGlobal=true") == {"compatibilityLevel": "FULL"}
    assert (target.mode("a"), target.must("GET", "/subjects/nickname/versions")) == ("READONLY", [3])
    assert (target.register("new", '"int"'), target.register(":.c:new", '"int"')) == (100_077, 100_077)


@pytest.mark.parametrize("form", ["rpk", "with time and offset"])
def test_a_record_that_lost_a_race_does_not_count(target, form):
    dump([schema("won", 1, 1, seq=0), schema("lost", 1, 2, seq=0)], form)
    assert "1 records" in run("import", target, "--from-topic-dump", "dump").notes
    assert ids(target) == {("won", 1): (1, False)}


def test_redpanda_deletes_a_subject_without_naming_a_version(target):
    dump([schema("a", 1, 1, seq=0, node=0), schema("a", 2, 2, seq=1, node=0), schema("b", 1, 3, seq=2, node=0),
          (key("DELETE_SUBJECT", "a", seq=3, node=0), {"subject": "a"}), schema("a", 3, 4, seq=4, node=0)], "rpk")
    run("import", target, "--from-topic-dump", "dump")
    assert ids(target) == {("a", 1): (1, True), ("a", 2): (2, True), ("a", 3): (4, False), ("b", 1): (3, False)}


@pytest.mark.parametrize("damage, status, text", [
    (lambda line: line[:-9] + "\n", 1, "line 2: the value is not"),
    (lambda line: line.split("\t")[0], 1, "line 2: the line ends"),
    (lambda line: line.split("\t")[0] + "\t", 1, "cut off"),
    (lambda line: line.split("\t")[1], 1, "print.key"),
    (lambda line: line.replace('"magic"', '"seq"'), 1, "print.offset"),
    (lambda line: line.replace('"id": 2', '"id": -2'), 1, "line 2"),
    (lambda line: line.replace('"id"', '"metadata": {"properties": {"__enc__": "true"}}, "id"'), 1, "encrypted"),
    (lambda line: line.replace('"id": 2', '"id": 1'), 3, "another schema"),
    (lambda line: line.replace('"id": 2', '"id": 2147483648'), 3, "out of range"),
    (lambda line: line.replace('"b"', '"a"'), 0, "had id 1 before id 2"),
])
def test_no_id_is_lost_without_a_word(target, damage, status, text):
    dump([schema("a", 1, 1), schema("b", 1, 2)])
    first, second = Path("dump").read_text().splitlines()
    Path("dump").write_text(first + "\n" + damage(second))
    ended = run("import", target, "--from-topic-dump", "dump", status=status)
    assert text in ended.notes + str(ended.answer) and bool(target.versions()) == (status == 0)


def test_thousands_of_subjects_are_equal_after_two_kills(source, target):
    names = ["s%05d" % number for number in range(SUBJECTS)]
    expected = {(name, 1): (3 * (SUBJECTS - number), number % 7 == 0) for number, name in enumerate(names)}
    expected.update({(name, 2): (3 * number + 1, False) for number, name in enumerate(names[::5])})
    dump(schema(*name, *rest) for name, rest in expected.items())
    for registry, words in ((source, ["--from-topic-dump", "dump"]), (target, ["--from", source.url])):
        began = time.monotonic()
        for name in (names[SUBJECTS // 5], names[SUBJECTS // 2]):
            with Command("import", registry, *words) as command:
                command.until(lambda: registry.get("/subjects/%s/versions" % name).status == 200)
            assert STATE.exists()
        assert 0 < run("import", registry, *words).answer["written"] < len(expected)
        seconds = time.monotonic() - began
        assert ids(registry) == expected and not any(map(registry.mode, names))
        print("\nproof: import %s, %d subjects, %d versions, killed twice, equal: %.1f s, %d versions a second"
              % (words[0], SUBJECTS, len(expected), seconds, len(expected) / seconds))
