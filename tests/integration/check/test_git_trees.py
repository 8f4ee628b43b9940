"""`check --git` and `init` know the subjects that `push` uses, through changed configurations, links and submodules."""
import os
import shutil

import pytest

from support.approving import approved
from support.schema_trees import MONEY, SHOP, closed, commit, git, protoc, record, said, write

OLD, NEW = record("shop.Order", id="long"), record("shop.Order", id="string")
FIRST, REWRITTEN = closed(a={"type": "string"}), closed(b={"type": "integer"})
BROKEN_MONEY = MONEY.replace("int64", "bytes")
BILL = 'syntax = "proto3"; import "acme/money.proto"; message Bill { string id = 1; }'
TOML = "registrar.toml"


def rule(files, name='topic = "orders"'):
    return f'[[subjects]]\nfiles = "{files}"\n{name}\n'


CHANGES = {
    "a rename with its rule": ({"a.json": FIRST, TOML: rule("a.json")}, {"a.json": None, "b.json": REWRITTEN, TOML: rule("b.json")}, 3),
    "a rename under one rule": ({"a.json": FIRST, TOML: rule("*.json")}, {"a.json": None, "b.json": REWRITTEN}, 3),
    "a rename that keeps the subject": ({"a.json": FIRST}, {"a.json": None, "b.json": REWRITTEN, TOML: rule("b.json", 'subject = "a.json"')}, 3),
    "a rename to a new subject": ({"a.json": FIRST}, {"a.json": None, "b.json": REWRITTEN}, 0),
    "a move to another root": ({"s/a.json": FIRST, TOML: 'roots = ["s"]'}, {"s/a.json": None, "t/a.json": REWRITTEN, TOML: 'roots = ["t"]'}, 3),
    "another root": ({"s/a.avsc": OLD, "t/a.avsc": NEW, TOML: 'roots = ["s"]'}, {TOML: 'roots = ["t"]'}, 3),
    "a topic for another file": ({"a.json": FIRST, "b.json": REWRITTEN, TOML: rule("a.json")}, {TOML: rule("b.json")}, 3),
    "a topic for a compatible file": ({"a.json": FIRST, "b.json": closed(a={"type": "string"}, b={}), TOML: rule("a.json")}, {TOML: rule("b.json")}, 0),
    "an excluded predecessor": ({"a.json": FIRST, TOML: rule("*.json")}, {"b.json": REWRITTEN, TOML: 'exclude = ["a.json"]\n' + rule("*.json")}, 3),
    "a broken import": ({"s/b.proto": BILL, "deps/acme/money.proto": MONEY, TOML: 'roots = ["s"]\ninclude = ["deps"]'},
                        {"deps/acme/money.proto": BROKEN_MONEY}, 3),
    "a copy": ({"b.avsc": OLD}, {"a.avsc": OLD}, 3),
}


@pytest.mark.parametrize("before, after, status", CHANGES.values(), ids=CHANGES)
def test_check_foresees_what_push_does(online, tmp_path, before, after, status):
    commit(tmp_path, before)
    said(online("push"))
    write(tmp_path, after)
    said(online("push"), status)
    said(online("check", "--git", "main"), status)


def test_only_push_knows_whether_the_owner_has_published_an_extended_import(online, tmp_path):
    commit(tmp_path, CHANGES["a broken import"][0])
    said(online("push"))
    write(tmp_path, {"deps/acme/money.proto": MONEY + "message Rate {}"})
    said(online("check", "--git", "main"))
    assert "COPY_DIFFERS" in approved(online, "push")


def test_a_broken_configuration_can_be_repaired(registrar, tmp_path):
    commit(tmp_path, {"a.avsc": OLD, TOML: 'levl = "FULL"'})
    write(tmp_path, {TOML: 'level = "FULL"'})
    assert "not paired by the subjects of main" in said(registrar("check", "--git", "main"))


def test_the_history_of_a_renamed_json_schema_counts(registrar, tmp_path):
    commit(tmp_path, {"a.json": closed(a={}, b={}, c={})})
    commit(tmp_path, {"a.json": closed(a={}, b={})})
    write(tmp_path, {"a.json": None, "b.json": closed(a={}, b={}, d={})})
    said(registrar("check", "--git", "main"))
    assert "#/properties/c" in said(registrar("check", "--git", "main", "--level", "BACKWARD_TRANSITIVE"), 3)


@pytest.mark.parametrize("history, repair, status, text", [([], OLD, 0, "new"), ([OLD], OLD, 0, "unchanged"), ([OLD], NEW, 3, "incompatible")])
def test_a_repaired_file_is_compared_with_its_last_valid_version(registrar, tmp_path, history, repair, status, text):
    for version in [*history, "{", "{{"]:
        commit(tmp_path, {"a.avsc": version})
    write(tmp_path, {"a.avsc": repair})
    assert f"a.avsc: {text}" in said(registrar("check", "--git", "main"), status)


def test_a_version_whose_import_git_lacks_does_not_pass_as_new(registrar, tmp_path):
    commit(tmp_path, {"a.avsc": record("A", order="shop.Order", id="long"), "made/order.avsc": OLD})
    git(tmp_path, "rm", "--cached", "made/order.avsc")
    git(tmp_path, "commit", "--no-gpg-sign", "--amend", "-m", "Change")
    write(tmp_path, {"a.avsc": record("A", order="shop.Order", id="string")})
    text = said(registrar("check", "--git", "main"), 3)
    assert "git:main:a.avsc is not a valid" in text and "a.avsc: incompatible" in text


def test_a_file_name_need_not_be_utf_8(registrar, tmp_path):
    name = os.fsdecode(b"caf\xe9.json")
    commit(tmp_path, {name: FIRST})
    write(tmp_path, {name: REWRITTEN})
    assert "incompatible" in said(registrar("check", "--git", "main"), 3)


@pytest.mark.parametrize("link, old, new, words", [
    ("current", "one", "two", ["current"]), ("current.avsc", "one/a.avsc", "two/a.avsc", ["current.avsc"]), ("current", "one", "two", []),
], ids=["folder", "file", "root"])
def test_a_link_is_followed_as_the_revision_has_it(registrar, tmp_path, link, old, new, words):
    (tmp_path / link).symlink_to(old)
    commit(tmp_path, {"one/a.avsc": OLD, "two/a.avsc": NEW} | ({} if words else {TOML: f'roots = ["{link}"]'}))
    said(registrar("check", *words, "--git", "main"))
    (tmp_path / link).unlink()
    (tmp_path / link).symlink_to(new)
    assert "TYPE_MISMATCH" in said(registrar("check", *words, "--git", "main"), 3)


def test_an_import_behind_a_linked_folder_is_compared(registrar, tmp_path):
    write(tmp_path, {"s/b.proto": BILL, "vendor/money.proto": MONEY})
    (tmp_path / "s/acme").symlink_to("../vendor")
    commit(tmp_path, {})
    said(registrar("check", "s", "--git", "main"))
    write(tmp_path, {"vendor/money.proto": BROKEN_MONEY})
    assert "FIELD_SCALAR_KIND_CHANGED" in said(registrar("check", "s", "--git", "main"), 3)


@pytest.mark.parametrize("words", [["."], ["s", "-I", "lib"]], ids=["below the path", "included"])
def test_a_submodule_is_compared_with_its_recorded_commit(registrar, tmp_path, words):
    commit(tmp_path / "lib", {"order.avsc": OLD})
    commit(tmp_path, {"s/bill.avsc": record("Bill", order="shop.Order")})
    assert ": new" not in said(registrar("check", *words, "--git", "main"))
    commit(tmp_path / "lib", {"order.avsc": NEW})
    assert "lib/order.avsc: incompatible" in said(registrar("check", *words, "--git", "main"), 3)


def test_a_submodule_without_its_recorded_commit_does_not_pass(registrar, tmp_path):
    commit(tmp_path / "lib", {"order.avsc": OLD})
    commit(tmp_path, {"a.avsc": record("A")})
    shutil.rmtree(tmp_path / "lib/.git")
    commit(tmp_path / "lib", {"order.avsc": NEW})
    assert "lib lacks the commit" in said(registrar("check", "--git", "main"), 2)
    said(registrar("check", "--git", "main", "--exclude", "lib"))


WITHOUT_JSON = {name: content for name, content in SHOP.items() if not name.startswith("json/")}


@pytest.mark.parametrize("files, paths, roots", [
    (SHOP, [], '# roots = ["avro","json","proto"]'),
    (SHOP, ["avro", "json", "proto"], '# roots = ["avro","json","proto"]'),
    ({"one/a.json": FIRST, "two/b.json": FIRST}, ["one", "two"], '# roots = ["."]'),
    ({"avro/count.avsc": '"long"'}, [], '# roots = ["avro"]'),
    (WITHOUT_JSON | {"a.json": FIRST}, [], 'roots = [".","avro","proto"]'),
    (WITHOUT_JSON, [], 'roots = ["avro","proto"]'),
])
def test_init_keeps_the_subjects_of_an_earlier_push(online, tmp_path, files, paths, roots):
    write(tmp_path, files)
    said(online("push", *paths))
    assert "warning" not in said(online("init"))
    assert roots in (tmp_path / TOML).read_text().splitlines()
    assert "changes: 0," in said(online("push", *paths))


def test_a_subject_of_an_earlier_push_changes_only_under_roots(online, tmp_path):
    write(tmp_path, {"one/a.json": '{"type": "integer"}', "two/b.json": '{"type": "string"}'})
    said(online("push", "one", "two"))
    said(online("init"))
    assert "name the command's folders under `roots`" in said(online("push", "one", "two"))

    write(tmp_path, {"one/a.json": '{"type": "number"}'})
    assert "NO_ROOTS" in said(online("push", "one", "two"), 3)
    write(tmp_path, {TOML: (tmp_path / TOML).read_text().replace('# roots = ["."]', 'roots = ["one", "two"]')})
    assert "changes: 1," in said(online("push", "one", "two"))
    assert online("subjects").stdout.split() == ["a.json", "b.json"]


def test_a_push_of_a_subfolder_leaves_the_subject_of_a_namesake_alone(online, tmp_path):
    write(tmp_path, {"a.json": '{"type": "integer"}', TOML: ""})
    said(online("push"))
    write(tmp_path, {"sub/a.json": '{"type": "number"}'})
    assert "NO_ROOTS" in said(online("push", "sub"), 3)
    assert "integer" in online("get", "a.json").stdout


@pytest.mark.parametrize("files, text", [
    ({"s/a.avsc": OLD, "s/b.avsc": OLD}, "b.avsc is left out: it is a copy of s/a.avsc"),
    ({"s/a.avsc": OLD, "s/b.avsc": NEW}, "the subject of s/b.avsc changes from shop.Order to b.avsc"),
    ({"s/a.avsc": OLD, TOML: rule("a.avsc")}, "the subject of s/a.avsc changes from orders-value to shop.Order"),
    ({"s/orders/v1.avsc": OLD}, "takes s/orders/v1.avsc for a version only beside a subject.json"),
])
def test_init_says_what_it_changes(registrar, tmp_path, files, text):
    write(tmp_path, files)
    assert text in said(registrar("init", "s")) + (tmp_path / "s" / TOML).read_text()


def test_a_file_of_enums_is_pulled_once(online, tmp_path):
    write(tmp_path, {"s/colour.proto": 'syntax = "proto3"; enum Colour { RED = 0; }', TOML: rule("colour.proto"),
                     "s/car.proto": 'syntax = "proto3"; import "colour.proto"; message Car { Colour colour = 1; }'})
    said(online("push"))
    said(online("pull", "orders-value", "car.proto", "--to", "out"))
    protoc(tmp_path / "out", "-o", os.devnull)


@pytest.mark.parametrize("files, folder, ignored", [
    ({"buf.yaml": "version: v2\nmodules:\n  - path: api\n    excludes: [api/old]"}, "api", "api/old"),
    ({"buf.yaml": "version: v2\nmodules:\n  - path: api\n    includes: [api/acme]"}, "api", "api/old"),
    ({"buf.work.yaml": "directories: [api]", "api/buf.yaml": "build:\n  excludes: [old]"}, "api", "api/old"),
    ({"buf.yaml": "version: v1beta1\nbuild:\n  roots: [api]\n  excludes: [api/old]"}, "api", "api/old"),
    ({"shop/pom.xml": "<project/>"}, "shop/src/main/proto", "shop/target"),
])
def test_init_reads_the_folders_of_the_build(online, tmp_path, files, folder, ignored):
    write(tmp_path, {**files, f"{folder}/acme/money.proto": MONEY, f"{ignored}/copy.proto": MONEY})
    said(online("init"))
    said(online("push"))
    assert online("subjects").stdout.split() == ["acme/money.proto"]


def test_a_file_that_returns_is_compared_unless_a_flag_says_otherwise(registrar, tmp_path):
    commit(tmp_path, {"a.avsc": OLD, "b.json": FIRST})
    commit(tmp_path, {"a.avsc": None})
    write(tmp_path, {"a.avsc": NEW, "b.json": None, "c.json": REWRITTEN})
    said(registrar("check", "--git", "main"), 3)
    said(registrar("check", "--git", "main", "--added", "a.avsc"))
    said(registrar("check", "--git", "main", "--added", "a.avsc", "--renamed", "b.json=c.json"), 3)


def test_a_rule_includes_a_file_without_an_extension(registrar, tmp_path):
    commit(tmp_path, {"a.json": FIRST, "click/1-0-0": FIRST, TOML: rule("click/*", 'type = "json"')})
    write(tmp_path, {"click/1-0-0": REWRITTEN})
    assert "1-0-0: incompatible" in said(registrar("check", "--git", "main"), 3)


def test_lint_reports_only_what_is_new_and_not_exempt(registrar, tmp_path):
    commit(tmp_path, {"a.avsc": record("A", a="int")})
    write(tmp_path, {"a.avsc": record("A", a="int", b="int")})
    text = said(registrar("lint", "--git", "main", "--level=forward"), 3)
    assert "A.b" in text and "A.a" not in text
    for exemption in ('lint.allow = ["no-default"]', 'lint.ignore = ["A.b"]'):
        write(tmp_path, {TOML: exemption})
        said(registrar("lint", "--git", "main", "--level=forward"))
