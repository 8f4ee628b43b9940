"""Bundles, folders, `apply` and `verify`."""
import base64
import hashlib
import json
import re
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat, PublicFormat
from registries import Front, record, referrer, run

A, B = record("R", "a"), record("R", "a", "b")


def key_pair(name):
    key = Ed25519PrivateKey.generate()
    Path(name).write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    Path(name + ".pub").write_bytes(key.public_key().public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo))
    return key.public_key()


def files(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in Path(folder).rglob("*") if path.is_file()}


def lines_without_counters(bundle):
    """The last line has the checksum of all others."""
    return [line for line in Path(bundle).read_bytes().splitlines()[:-1] if b'"type":"highestId"' not in line]


def files_without_counters(folder):
    return {name: re.sub(rb'\s*"(highestId|firstId)": *\d+,?', b"", data) for name, data in files(folder).items()}


def write(texts):
    for name, text in texts.items():
        Path("f", name).parent.mkdir(parents=True, exist_ok=True)
        Path("f", name).write_text(text)


@pytest.mark.parametrize("name, words", [("import", ["--from-bundle", "1.jsonl", "--public-key", "key.pub"]), ("apply", ["1", "--keep-ids"])])
def test_a_round_trip_is_equal_to_the_byte_apart_from_the_gap_in_ids(rich, target, name, words):
    key_pair("key")
    rich.configure("planned", compatibility="NONE")
    assert "sensitive" in run("export", rich, "--bundle", "1.jsonl", "--folder", "1", "--signing-key", "key", "--also", "planned").notes
    run(name, target, *words)
    run("export", target, "--bundle", "2.jsonl", "--folder", "2", "--signing-key", "key", "--also", "planned")
    assert lines_without_counters("1.jsonl") == lines_without_counters("2.jsonl")
    assert files_without_counters("1") == files_without_counters("2")
    assert len({name.lower() for name in files("1")}) == len(files("1"))
    assert target.everything() == rich.everything() and target.get("/config/planned").status == 200


def test_a_bundle_is_as_documented_and_no_damage_passes(rich, target):
    public, _ = key_pair("key"), key_pair("other")
    run("export", rich, "--bundle", "b", "--signing-key", "key")
    *lines, last = Path("b").read_bytes().splitlines(keepends=True)
    trailer, body = json.loads(last), b"".join(lines)
    public.verify(base64.b64decode(trailer.pop("ed25519")), body)
    assert trailer == {"records": len(lines) - 1, "sha256": hashlib.sha256(body).hexdigest()}
    assert all(json.loads(line)["sha256"] == hashlib.sha256(line[86:-2]).hexdigest() for line in lines[1:])
    for damaged, key, text in [
        (body.replace(b'"id":900', b'"id":800') + last, "key", "the checksum is wrong"),
        (body, "key", "cut off"),
        (body.replace(lines[3], b"") + last, "key", "added, removed or moved"),
        (b"", "key", "the bundle is empty"),
        (body.replace(lines[0], b"") + last, "key", "line 1"),
        (body + json.dumps(trailer).encode(), "key", "not signed"),
        (body + last, "other", "does not match the key"),
    ]:
        Path("b").write_bytes(damaged)
        assert text in run("import", target, "--from-bundle", "b", "--public-key", key + ".pub", status=1).notes
    assert target.versions() == {}


def test_a_second_export_replaces_only_its_own_files(source):
    source.register("old", A)
    run("export", source, "--folder", "f")
    source.purge("/subjects/old")
    source.register("new", A)
    write({"old/README.md": "mine"})
    run("export", source, "--folder", "f", status=1)
    run("export", source, "--folder", "f", "--replace")
    assert files("f/old") == {"README.md": b"mine"}


def test_an_edited_text_does_not_get_the_old_id_unasked(source, target):
    source.register("s", A)
    run("export", source, "--folder", "f")
    write({"s/v1.avsc": B})
    assert run("import", target, "--from-folder", "f", status=3).kinds("conflicts") == {("s", "guid")}
    run("import", target, "--from-folder", "f", "--accept-new-guids")


@pytest.mark.parametrize("link, to", [("f/other", "../out"), ("f/s/v1.avsc", "../../out/v1.avsc")])
def test_an_export_follows_no_link(source, link, to):
    source.register("s", A)
    write({"s/README.md": "", "../out/subject.json": "{}", "../out/v1.avsc": "mine"})
    Path(link).symlink_to(to)
    assert "symbolic link" in run("export", source, "--folder", "f", "--replace", status=1).notes
    assert files("out")["v1.avsc"] == b"mine"
    notes = run("apply", source, "f", "--dry-run", status=1).notes
    assert "symbolic link" in notes and "mine" not in notes


@pytest.mark.parametrize("normalize", [False, True])
def test_apply_never_registers_the_history_again(target, normalize):
    owners = {number: {"metadata": {"properties": {"owner": number}}} for number in "13"}
    write({"s/v1.avsc": A, "s/v2.avsc": B, "s/v3.avsc": record("R", "a", "b", "c"), "s/subject.json": json.dumps({"versions": owners})})
    target.configure("s", normalize=normalize)
    run("apply", target, "f")
    assert run("apply", target, "f").answer["plan"] == []
    target.configure("s", defaultMetadata={"properties": {"team": "a"}})
    run("apply", target, "f")
    assert len(target.versions()) == 3


def test_apply_uses_the_numbers_of_the_target(source, target):
    source.register("base", B)
    source.register("a-user", **referrer("R", "base"), metadata={"properties": {"owner": "ann"}})
    source.configure("base", compatibility="FULL")
    target.register("base", A)
    target.register(":.other:base", B)
    run("export", source, "--folder", "f")
    before = target.everything()
    assert run("apply", target, "f", "--dry-run").kinds("plan") == {("base", "configure"), ("base", "register"), ("a-user", "register")}
    assert target.everything() == before
    run("apply", target, "f")
    assert target.versions()["a-user", 1]["references"][0]["version"] == 2
    assert run("apply", target, "f").answer["plan"] == []


@pytest.mark.parametrize("texts, status, text", [
    ({"s/v2.avsc": '"int"'}, 3, "incompatible"),
    ({"s/v2.avsc": "{"}, 3, "version 2 is not valid"),
    ({"nickname/v1.avsc": B}, 3, "an alias"),
    ({"s/next.avsc": B}, 1, "next.avsc: name the file"),
    ({"s/v2.txt": B}, 1, "ends in .avsc"),
    ({"top.avsc": B}, 1, "folder of its subject"),
    ({"new/v1.json": "{}"}, 1, "another file has this version"),
    ({"s/subject.json": '{"versions":{"2":{}}}'}, 1, "version 2 has no file"),
    ({"s/subject.json": '{"settings":{"config":{"level":"FULL"}}}'}, 1, "no member level"),
])
def test_apply_writes_nothing_of_a_folder_with_a_fault(target, texts, status, text):
    target.register("s", A)
    target.configure("nickname", alias="s")
    write({"new/v1.avsc": A, **texts})
    ended = run("apply", target, "f", status=status)
    assert text in ended.notes + str(ended.answer) and list(target.versions()) == [("s", 1)]


@pytest.mark.parametrize("path, answer, kind", [
    ("/schemas/ids/1?", (200, {"schema": B}), "id"),
    ("/schemas/ids/1?", (404, {}), "id"),
    ("/schemas/guids/", (404, {}), "guid"),
    ("/subjects/s/versions/latest", (200, {"version": 1, "id": 2}), "latest"),
    ("/subjects/s/versions/1/referencedby", (200, []), "reference"),
])
def test_verify_finds_answers_that_disagree(source, path, answer, kind):
    source.register("s", A)
    source.register("user", **referrer("R", "s"))
    front = Front(source, lambda call: answer if call.path.startswith(path) else call.forward())
    assert ("s", kind) in run("verify", front, status=3).kinds("findings") and front.writes == []
