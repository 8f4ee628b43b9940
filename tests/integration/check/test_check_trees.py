"""`check` passes nothing that it has not checked, and reads every form of a schema."""
import io
import json
import re

import fastavro
import pytest
import yaml

from serve.paths import ROOT
from support.schema_trees import MONEY, SHOP, closed, commit, git, record, said, write

OLD, NEW = record("shop.Order", id="long", note="string"), record("shop.Order", id="string", note="string")
IDL = "protocol Shop {\n  record Refund {\n    long id;\n  }\n}"
YAML = "$schema: http://json-schema.org/draft-07/schema#\nproperties:\n  id:\n    type: integer\n"
BILL = 'syntax = "proto3"; import "acme/money.proto"; message Bill { acme.common.v1.Money sum = 1; }'
EXPORT = {"s/money/v1.proto": MONEY, "s/bills/v1.proto": BILL,
          "s/bills/subject.json": {"versions": {"1": {"references": [{"name": "acme/money.proto", "subject": "money", "version": 1}]}}}}
BY_TOPIC = '[[subjects]]\nfiles = "*.avsc"\ntopic = "orders"'

CHANGES = {
    "a new version": ({"s/o/v1.avsc": OLD}, {"s/o/v2.avsc": NEW}, 3, "TYPE_MISMATCH"),
    "a new version beside a manifest": ({"s/o/v1.avsc": OLD, "s/o/subject.json": {"subject": "o"}}, {"s/o/v2.avsc": NEW}, 3, "v1.avsc"),
    "a version in place of another": ({"s/o/v1.avsc": OLD}, {"s/o/v1.avsc": None, "s/o/v2.avsc": NEW}, 3, "TYPE_MISMATCH"),
    "the level of a manifest": ({"s/o/v1.avsc": OLD, "s/o/subject.json": {"settings": {"config": {"compatibilityLevel": "none"}}}},
                                {"s/o/v2.avsc": NEW}, 0, "(NONE)"),
    "an old break": ({"s/o/v1.avsc": OLD, "s/o/v2.avsc": NEW}, {"s/o/v3.avsc": record("shop.Order")}, 0, "v3.avsc: compatible"),
    "the references of a manifest": (EXPORT, {}, 0, "bills/v1.proto: unchanged"),
    "a move": ({"s/a.avsc": OLD}, {"s/a.avsc": None, "s/x/b.avsc": NEW}, 3, "against git:main:s/a.avsc"),
    "a move from outside": ({"t/a.avsc": OLD}, {"t/a.avsc": None, "s/b.avsc": NEW}, 3, "against git:main:t/a.avsc"),
    "a moved message": ({"s/a.proto": MONEY}, {"s/a.proto": None, "s/b.proto": MONEY.replace("int64", "bytes")}, 3, "b.proto:4:"),
    "a move without names": ({"s/a.json": closed(a={"type": "string"}, b={"type": "string"})},
                             {"s/a.json": None, "s/x/b.json": closed(a={"type": "null"}, b={"type": "string"})}, 3, 'b.json:5: "a": {'),
    "a move into IDL": ({"s/a.avsc": record("Refund", id="string")}, {"s/a.avsc": None, "s/a.avdl": IDL}, 3, "a.avdl:3: long id;"),
    "a swap": ({"s/a.avsc": OLD, "s/b.avsc": record("B")}, {"s/b.avsc": OLD, "s/a.avsc": record("B")}, 0, "compatible"),
    "one subject": ({"s/a.avsc": OLD, "registrar.toml": BY_TOPIC}, {"s/a.avsc": None, "s/b.avsc": record("B")}, 3, "NAME_MISMATCH"),
    "a configured level": ({"s/a.avsc": OLD, "registrar.toml": 'level = "FULL"'}, {"s/a.avsc": record("shop.Order")}, 3, "forward"),
    "capitals": ({"s/A.AVSC": OLD}, {"s/A.AVSC": NEW}, 3, 'A.AVSC:7: "type": "string"'),
    "IDL": ({"s/a.avdl": IDL}, {"s/a.avdl": IDL.replace("long", "string")}, 3, "a.avdl#Refund: incompatible"),
    "an import of IDL": ({"s/a.avdl": 'schema Refund; import idl "../t/b.avdl";', "t/b.avdl": IDL},
                         {"t/b.avdl": IDL.replace("long", "string")}, 3, "TYPE_MISMATCH"),
    "a protocol": ({"s/a.avpr": {"protocol": "P", "types": [OLD]}}, {"s/a.avpr": {"protocol": "P", "types": [NEW]}}, 3, "TYPE_MISMATCH"),
    "YAML": ({"s/a.yaml": YAML}, {"s/a.yaml": YAML.replace("integer", "string")}, 3, "a.yaml:3: id:"),
    "Avro in .json": ({"s/a.json": OLD}, {"s/a.json": NEW}, 3, "TYPE_MISMATCH"),
    "Avro in .avro": ({"s/a.avro": OLD}, {"s/a.avro": NEW}, 3, "TYPE_MISMATCH"),
    "a saved request": ({"s/a.json": {"schema": json.dumps(OLD)}}, {"s/a.json": {"schema": json.dumps(NEW)}}, 3, "TYPE_MISMATCH"),
    "UTF-16": ({"s/a.avsc": json.dumps(OLD).encode("utf-16")}, {"s/a.avsc": json.dumps(NEW).encode("utf-8-sig")}, 3, "TYPE_MISMATCH"),
    "an unread file": ({"s/a.avsc": OLD, "s/b.avsc.j2": "a"}, {}, 0, "s/b.avsc.j2 is not read"),
    "a changed unread file": ({"s/a.avsc": OLD, "s/b.avsc.j2": "a"}, {"s/b.avsc.j2": "b"}, 3, "s/b.avsc.j2: not checked"),
    "an emptied schema": ({"s/a.avsc": OLD, "s/b.json": closed()}, {"s/b.json": {}}, 3, "s/b.json: not checked"),
    "other files": ({"s/a.avsc": OLD, ".gitignore": "target\n"},
                    {"s/package.json": {"name": "s", "type": "module"}, "s/examples/a.json": {"type": "object", "required": 1},
                     "s/target/a.avsc": "{", "s/compose.yaml": "services: {}", "s/a.avsc.orig": "{"}, 0, "package.json"),
    "settings with comments": ({"s/a.avsc": OLD}, {"s/tsconfig.json": '{"$schema": "https://example.com/ts", /* a */}'}, 0, "no schema: s/tsconfig.json"),
    "another extension": ({"s/a.avsc": OLD}, {"s/b.protobuf": MONEY}, 3, "s/b.protobuf: not checked"),
    "a schema with comments": ({"s/a.avsc": OLD}, {"s/b.jsonc": '{"type": "object" /* a */}'}, 3, "s/b.jsonc: not checked"),
    "an unchanged schema in JSON5": ({"s/a.avsc": OLD, "s/b.json5": "{type: 'record'}"}, {}, 0, "s/b.json5 is not read"),
    "a hidden folder": ({"s/a.avsc": OLD, "s/.x/b.proto": MONEY}, {}, 0, "s/.x/b.proto is not read"),
    "a change in a hidden folder": ({"s/a.avsc": OLD, "s/.x/b.json": closed()}, {"s/.x/b.json": closed(a={})}, 3, "s/.x/b.json: not checked"),
    "hidden and other settings": ({"s/a.avsc": OLD, "s/.vscode/launch.json": "{}", "s/.github/a.yml": "on: push"},
                                  {"s/.vscode/launch.json": '{"type": "node", /* a */}', "s/.github/a.yml": "on: {inputs: {a: {type: string}}}",
                                   "s/renovate.json5": "{extends: ['a']}"}, 0, "a.avsc: unchanged"),
    "a second file for a name": ({"s/b.avsc": OLD}, {"s/a.avsc": NEW}, 3, "s/a.avsc and s/b.avsc both have the subject shop.Order"),
    "a second file for a topic": ({"s/a.avsc": OLD, "registrar.toml": BY_TOPIC}, {"s/b.avsc": OLD}, 3, "both have the subject orders-value"),
    "two old files for a name": ({"s/a.avsc": OLD, "s/b.avsc": OLD}, {"s/b.avsc": record("shop.Order")}, 0, "push would refuse s/b.avsc"),
    "two old files in a project": ({"s/a.avsc": OLD, "s/b.avsc": OLD, "registrar.toml": 'level = "FULL"'}, {}, 3, "s/b.avsc: refused"),
    "a new circle": ({"s/a.avsc": OLD}, {"s/b.json": closed(c={"$ref": "c.json"}), "s/c.json": closed(b={"$ref": "b.json"})}, 3, "REFERENCE_CIRCLE"),
    "a rename with one property": ({"s/a.json": closed(a={"type": "string"})}, {"s/a.json": None, "s/b.json": closed(a={"type": "null"})},
                                   3, "against git:main:s/a.json"),
    "a rename without properties": ({"s/a.json": {"enum": ["a", "b", "c"]}}, {"s/a.json": None, "s/b.json": {"enum": ["b", "c"]}},
                                    3, "against git:main:s/a.json"),
    "a rename with its title": ({"s/a.json": closed(a={}, b={}, c={}) | {"title": "T"}},
                                {"s/a.json": None, "s/b.json": closed(d={}, e={}) | {"title": "T"}}, 3, "against git:main:s/a.json"),
    "an unrelated file": ({"s/a.json": closed(a={"type": "string"})}, {"s/a.json": None, "s/b.json": closed(b={"type": "string"})}, 0, "b.json: new"),
    "an import that git ignores": ({"s/b.proto": BILL, "deps/acme/money.proto": MONEY, ".gitignore": "deps",
                                    "registrar.toml": 'include = ["deps"]'}, {}, 0, "b.proto: unchanged"),
    "an escape in a $ref": ({"s/a.json": closed(a={"$ref": "my%20b.json"}), "s/my b.json": {"type": "string"}}, {}, 0, "a.json: unchanged"),
}


@pytest.mark.parametrize("before, after, status, text", CHANGES.values(), ids=CHANGES)
def test_a_change(registrar, tmp_path, before, after, status, text):
    commit(tmp_path, before)
    write(tmp_path, after)
    assert text in said(registrar("check", "s", "--git", "main"), status)


@pytest.mark.parametrize(("text", "status"), [
    ('data = "schemas"\ncompatibility_level = "FULL"', 0),
    ('roots = ["."]\ncompatibility_level = "FULL"', 2),
    ('root = ["."]', 2),
])
def test_the_configuration_of_a_server_is_no_project_file(text, status, registrar, tmp_path):
    (tmp_path / "registrar.toml").write_text(text)
    (tmp_path / "count.avsc").write_text('"int"')
    assert registrar("lint", "count.avsc").returncode == status


def test_no_project_file_is_passed_over(registrar, tmp_path):
    commit(tmp_path, {"s/registrar.toml": 'level = "FULL"', "s/a.avsc": OLD, "t/b.avsc": record("B")})
    write(tmp_path, {"s/a.avsc": record("shop.Order")})
    for paths in (["."], ["t", "s"], ["t", "s/a.avsc"]):
        assert "s/registrar.toml would not be used" in said(registrar("check", *paths, "--git", "main"), 2)
        assert "s/registrar.toml would not be used" in said(registrar("push", *paths), 2)
    said(registrar("check", ".", "--git", "main", "--exclude", "s"))
    for words in (["s"], ["t", "s", "--config", "s/registrar.toml"]):
        assert "s/a.avsc: incompatible" in said(registrar("check", *words, "--git", "main"), 3)


def test_a_hidden_folder_is_read_if_it_is_a_path(online, tmp_path):
    commit(tmp_path, {"s/a.avsc": record("A"), "s/.x/b.avsc": OLD})
    write(tmp_path, {"s/.x/b.avsc": record("shop.Order")})
    said(online("check", "s", "--git", "main"), 3)
    for words in (["check", "s", "s/.x", "--git", "main"], ["check", "s", "--git", "main", "--exclude", ".x"], ["push", "s", "s/.x"]):
        assert "not read" not in said(online(*words))


def test_every_file_is_new_before_the_first_commit(registrar, tmp_path):
    git(tmp_path, "init")
    write(tmp_path, {"s/a.avsc": OLD})
    for level in ("BACKWARD", "FULL_TRANSITIVE"):
        assert "s/a.avsc: new" in said(registrar("check", "s", "--git", "HEAD", "--level", level))
    assert registrar("check", "s", "--git", "no-such-branch").returncode != 0
    write(tmp_path, {"s/b.avsc": "{"})
    assert "s/b.avsc" in said(registrar("check", "s", "--git", "HEAD"), 3)


def test_one_version_is_linked_and_compared_within_its_folder(registrar, tmp_path):
    commit(tmp_path, {**EXPORT, "s/o/v1.avsc": OLD})
    write(tmp_path, {"s/o/v2.avsc": NEW})
    said(registrar("check", "s/o/v2.avsc", "--git", "main"), 3)
    for path in ("s/bills", "s/bills/v1.proto"):
        said(registrar("lint", path))


def test_a_merge_base_several_paths_exclusions_and_quiet(registrar, tmp_path):
    commit(tmp_path, {"a/o.avsc": OLD, "b/keep.avsc": record("K")})
    git(tmp_path, "branch", "work")
    commit(tmp_path, {"a/o.avsc": NEW})
    git(tmp_path, "checkout", "work")
    write(tmp_path, {"b/drafts/bad.avsc": "{"})
    said(registrar("check", "a", "--git", "main"), 3)
    assert said(registrar("check", "a", "b", "--git", "main...HEAD", "--exclude", "drafts", "--quiet")) == ""
    assert registrar("check", "--validate", "-q").stdout.startswith("b/drafts/bad.avsc: invalid")
    assert said(registrar("check", "a", "--validate")) == "a/o.avsc: valid\n"


def test_findings_have_their_line_in_every_form(registrar, tmp_path):
    commit(tmp_path, SHOP)
    file = "proto/acme/common/v1/money.proto"
    write(tmp_path, {file: MONEY.replace("int64", "string")})
    words = ("check", file, "--git", "main")
    assert f"::error file={file},line=4,title=FIELD_SCALAR_KIND_CHANGED::" in said(registrar(*words, "--format=github"), 3)
    assert f"\x1b[36m{file}:4:\x1b[0m string cents = 1;" in said(registrar(*words, "--color=always"), 3)
    finding = json.loads(registrar(*words, "--output=json").stdout)[0]["findings"][0]
    assert (finding["file"], finding["line"]) == (file, 4)
    write(tmp_path, {file: MONEY.replace("= 1", "= ")})
    assert f"{file}:4:" in said(registrar(*words), 3)


@pytest.mark.parametrize("command", [["inspect"], ["lint"], ["register", "s"], ["push"]])
def test_a_huge_file_is_refused_by_its_size(online, tmp_path, command):
    with open(tmp_path / "huge.avsc", "wb") as file:
        file.truncate(100 << 20)
    assert "more than 16777216 bytes" in said(online(*command, "huge.avsc"), 1)


def stored(online, file):
    said(online("register", "s", file))
    found = json.loads(online("get", "s", "--output=json").stdout)
    return found.get("schemaType", "AVRO"), json.loads(found["schema"])


def container(schema):
    data = io.BytesIO()
    fastavro.writer(data, schema, [{"a": 1}])
    return data.getvalue()


@pytest.mark.parametrize("file, content, expected", [
    ("a.json", {"schema": '"int"'}, ("AVRO", "int")),
    ("a.json", {"id": 1, "schemaType": "JSON", "schema": '{"type": "string"}'}, ("JSON", {"type": "string"})),
    ("a.json", record("A", a="int"), ("AVRO", record("A", a="int"))),
    ("a.avro", container(record("A", a="int")), ("AVRO", record("A", a="int"))),
    ("a.yml", "$defs: {a: &a {type: string}}\nproperties:\n  no: {<<: *a, enum: [no, '1', 0x10, 1.50, ~, 18446744073709551617]}\n",
     ("JSON", {"$defs": {"a": {"type": "string"}}, "properties": {"no": {"type": "string", "enum": ["no", "1", 16, 1.5, None, 2**64 + 1]}}})),
    ("a.avdl", 'namespace n; /** Text */ record A { K? @aliases(["b"]) a = "X"; decimal(9,2)? c = null; } enum K { X } = X;',
     ("AVRO", {"type": "record", "name": "A", "namespace": "n", "doc": "Text", "fields": [
         {"name": "a", "type": [{"type": "enum", "name": "K", "symbols": ["X"], "default": "X"}, "null"], "default": "X", "aliases": ["b"]},
         {"name": "c", "type": ["null", {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}], "default": None}]})),
], ids=["request", "response", "avro", "container", "yaml", "idl"])
def test_each_form_is_registered_as_what_it_holds(online, tmp_path, file, content, expected):
    write(tmp_path, {file: content})
    assert stored(online, file) == expected


@pytest.mark.parametrize("file, content, error", [
    ("a.json", {"schema": '"A"', "references": [{"name": "A", "subject": "a", "version": 1}]}, "references would be lost"),
    ("a.json", {"schema": '"int"', "note": 1}, "would accept everything"),
    ("a.yaml", "type: string\n---\ntype: integer", "one document"),
    ("a.yaml", "type: string\ntype: integer", "type is repeated"),
    ("a.yaml", "a0: &a0 x\n" + "".join(f"a{n + 1}: &a{n + 1} [{f'*a{n},' * 9}]\n" for n in range(12)), "too large"),
    ("a.avdl", "record A { " + "array<" * 5000, "at most 200 levels"),
    ("a.avdl", 'import idl "token"; record A {}', "is not an .avsc"),
    ("a.avdl", "record A {} record B {}", "name one of a.avdl#A, a.avdl#B"),
], ids=range(8))
def test_what_cannot_be_read_exactly_is_refused(registrar, tmp_path, file, content, error):
    write(tmp_path, {file: content, "token": "secret"})
    done = registrar("inspect", file)
    assert done.returncode in (1, 2) and error in done.stderr and "secret" not in done.stderr


def test_the_hooks_and_the_workflow_of_the_guide_stop_a_bad_change(online, tmp_path):
    hooks = [hook["entry"] for hook in yaml.safe_load((ROOT / ".pre-commit-hooks.yaml").read_text())]
    blocks = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/guides/ci.md").read_text(), re.S)
    steps = [step["run"] for step in yaml.safe_load(blocks[0])["jobs"]["schemas"]["steps"] if step.get("run", "").startswith("registrar")]
    assert (len(hooks), len(steps)) == (2, 3)
    commit(tmp_path, {**SHOP, "registrar.toml": "[environments.production]"})
    git(tmp_path, "branch", "origin/main")
    for change, status in (({}, 0), ({"avro/Bill.avsc": "{"}, 3)):
        write(tmp_path, change)
        for command in hooks + steps:
            said(online(*command.replace("$GITHUB_BASE_REF", "main").replace('"', "").split()[1:]), status)
