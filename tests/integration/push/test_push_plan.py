"""The plan of a push is the truth: its dry run, accepted changes, and what comes back."""
import json
import os
import random
import re

import pytest
from google.protobuf.descriptor_pb2 import FileDescriptorSet

from support.registry import Registry
from support.schema_trees import SHOP, closed, commit, protoc, record, said, write

TOML = "registrar.toml"


def entries(text):
    """The line of registrar.toml that accepts all that a command has refused."""
    found = re.findall(r"\{file = .*\}", text)
    assert found, text
    return f"accept = [{', '.join(found)}]\n".replace('reason = ""', 'reason = "Agreed"')


def random_file(chance, kind, number):
    """Each file may import the one before it."""
    name, imports = chance.choice(["a"] * 6 + ["secret"]), number and chance.random() < 0.8
    width = chance.choice([0, 0, 1, 1, 2])
    if kind == "avsc":
        return record(f"T{number}", **{name: ["int", "long", "string"][width]}, **({"b": f"T{number - 1}"} if imports else {}))
    if kind == "json":
        return closed(**{name: {"type": ["integer", "number", "string"][width]}}, **({"b": {"$ref": f"t{number - 1}.json"}} if imports else {}))
    head = chance.choice(['syntax = "proto3";'] * 12 + ['edition = "2023";'])
    line, field = (f'import "t{number - 1}.proto";', f"T{number - 1} b = 2;") if imports else ("", "")
    return f"{head} {line} message T{number} {{ {['int32', 'int64', 'string'][width]} {name} = 1; {field} }}"


@pytest.mark.parametrize("seed", [*range(6), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(6, 60))])
def test_the_dry_run_foresees_the_push(online, tmp_path, seed):
    chance, kind, accepted = random.Random(seed), ["avsc", "json", "proto"][seed % 3], ""
    if seed % 2:
        said(online("config", "--level", "BACKWARD", "--set", "compatibilityGroup=major"))
    for turn in range(8):
        if turn == 4:
            said(online("rules", "add", "secrets", "--type", "Regex", "--config", '{"pattern": "secret"}'))
        if not accepted:
            write(tmp_path, {f"t{n}.{kind}": random_file(chance, kind, n) for n in range(3) if turn == 0 or chance.random() < 0.5})
        settings = [f'level = "{chance.choice(["NONE", "BACKWARD", "FULL_TRANSITIVE"])}"', 'policy = "LENIENT"',
                    f'metadata.properties.major = "{chance.randrange(2)}"']
        write(tmp_path, {TOML: accepted + "\n".join(line for line in settings if chance.random() < 0.4)})
        plan = online("push", "--dry-run")
        assert plan.returncode in (0, 3), plan.stderr
        text = said(online("push"), plan.returncode)
        if plan.returncode:
            assert "wrote" not in text and online("push", "--dry-run").stdout == plan.stdout
        else:
            assert "changes: 0," in said(online("push"))
        accepted = entries(text) if "{file" in text and not accepted else ""


@pytest.mark.parametrize("setting", [
    'metadata.properties.owner = "a"',
    'rules.domainRules = [{name = "r", kind = "CONDITION", mode = "WRITE", type = "CEL", expr = "true"}]',
], ids=["metadata", "rules"])
def test_what_a_version_inherits_does_not_make_its_file_older(online, tmp_path, setting):
    for settings, changes in [("", 1), (setting, 1), ("", 0)]:
        write(tmp_path, {"a.avsc": record("A", a="int"), TOML: settings})
        assert f"changes: {changes}," in said(online("push"))


@pytest.mark.parametrize(("first", "is_found"), [("", False), ('metadata.properties.owner = "a"', True)])
def test_a_push_warns_if_producers_will_keep_the_old_version_of_an_import(online, tmp_path, first, is_found):
    money = 'syntax = "proto3"; message Money { int64 cents = 1; }'
    write(tmp_path, {"money.proto": money, "bill.proto": 'syntax = "proto3"; import "money.proto"; message Bill { Money sum = 1; }', TOML: first})
    assert "use.latest.version" not in said(online("push"))

    write(tmp_path, {TOML: 'metadata.properties.owner = "b"'})
    warnings = re.findall(r"(\S+) changes only in its metadata", said(online("push")))
    status, found = Registry(online.url).ask("POST", "/subjects/money.proto?normalize=true", {"schemaType": "PROTOBUF", "schema": money})
    assert (status, found["version"], warnings) == ((200, 2, []) if is_found else (200, 1, ["money.proto"]))


def test_a_content_rule_is_found_although_the_imports_are_new(online, tmp_path):
    write(tmp_path, SHOP)
    said(online("rules", "add", "forbidden", "--type", "Regex", "--config", '{"pattern": "buyer"}'))
    assert "forbidden" in said(online("check", "avro/Bill.avsc", "--subject", "shop.Bill", "--new-subject"), 3)
    assert "shop.Bill: refused" in said(online("push", "avro"), 3)
    assert online("subjects").stdout.strip() == ""


@pytest.mark.parametrize("flags", [[], ["--level", "FULL"]], ids=["by the registry", "locally"])
def test_only_the_versions_of_a_group_are_compared(online, tmp_path, flags):
    said(online("config", "--level", "BACKWARD", "--set", "compatibilityGroup=major"))
    write(tmp_path, {"a.avsc": record("A", a="int"), TOML: 'metadata.properties.major = "1"'})
    said(online("push"))
    for settings, status in [("", 3), ('metadata.properties.major = "2"', 0)]:
        write(tmp_path, {"a.avsc": record("A", a="string"), TOML: settings})
        said(online("check", "a.avsc", "--subject", "A", *flags), status)


def test_one_break_is_accepted_and_the_next_fails(online, tmp_path):
    commit(tmp_path, {"a.avsc": record("A", a="int"), TOML: ""})
    said(online("push"))
    write(tmp_path, {"a.avsc": record("A", a="string")})
    write(tmp_path, {TOML: entries(said(online("check", "--git", "main"), 3))})
    commands = [("check", "--git", "main"), ("check", "a.avsc", "--subject", "A"), ("push",)]
    for words in commands:
        assert "Agreed" in said(online(*words))
    write(tmp_path, {"a.avsc": record("A", a="boolean")})
    for words in commands:
        said(online(*words), 3)


def test_an_entry_does_not_cover_a_later_return_to_its_text(online, tmp_path):
    first = 'syntax = "proto3"; package p; message M { M next = 2; int32 a = 1; }'
    second = first.replace("int32", "string")
    commit(tmp_path, {"a.proto": first, TOML: ""})
    said(online("push"))
    write(tmp_path, {"a.proto": second})
    write(tmp_path, {TOML: entries(said(online("check", "--git", "main"), 3))})
    for text, status in [(second, 0), (second + " message N {}", 0), (second, 3)]:
        write(tmp_path, {"a.proto": text})
        said(online("check", "a.proto", "--subject", online("subjects").stdout.strip()), status)
        said(online("push"), status)


def test_a_reader_can_plan_a_break_but_a_developer_cannot_push_it(registrar, serve, tmp_path):
    keys = {role: registrar("keys", "create", "--data", "../" + tmp_path.name + "-data", "--principal", role, "--role", role).stdout.strip()
            for role in ("viewer", "developer")}
    url = serve("--data", f"{tmp_path}-data").url

    def push(role, *flags):
        return registrar("push", "--url", url, *flags, env={"REGISTRAR_API_KEY": keys[role]})

    write(tmp_path, {"b.avsc": record("B", a="int"), TOML: ""})
    said(push("developer"))
    write(tmp_path, {"a.avsc": record("A"), "b.avsc": record("B", a="string")})
    write(tmp_path, {TOML: entries(said(push("viewer", "--dry-run"), 3))})
    assert push("developer").returncode != 0
    assert "changes: 2," in said(push("viewer", "--dry-run"))


def test_an_accepted_revert_becomes_the_latest_version(online, tmp_path):
    for kind in ("int", "long"):
        write(tmp_path, {"a.avsc": record("A", a=kind), TOML: ""})
        said(online("push"))
    write(tmp_path, {"a.avsc": record("A", a="int")})
    assert "OLDER_VERSION" in said(online("check", "a.avsc", "--subject", "A"), 3)
    write(tmp_path, {TOML: entries(said(online("push"), 3))})
    assert "wrote A: version 3" in said(online("push"))
    write(tmp_path, {TOML: ""})
    assert "changes: 0," in said(online("push"))
    write(tmp_path, {"a.avsc": record("A", a="double")})
    assert "wrote A: version 4" in said(online("push"))
    assert "changes: 0," in said(online("push"))


def test_a_missing_import_is_named(online, tmp_path):
    write(tmp_path, {"a.proto": 'syntax = "proto3"; import "rules.proto"; message A { string a = 1 [(longest) = 4]; }'})
    assert "the import rules.proto; give --include" in said(online("push"), 3)


SIZE = 'syntax = "proto2"; package shop; enum Size { LARGE = 2; SMALL = 1; }'
SIZED = SIZE + " message A { optional Size size = 1; }"


@pytest.mark.parametrize(("remedy", "first"), [
    ({TOML: "normalize = false"}, "LARGE"), ({TOML: "normalize = true"}, "SMALL"),
    ({"a.proto": SIZED.replace("size = 1", "size = 1 [default = LARGE]")}, "SMALL")])
def test_a_moved_default_is_refused_until_the_project_decides(online, tmp_path, remedy, first):
    write(tmp_path, {"a.proto": SIZED})
    assert "sorts the enum Size, which changes the default of A.size" in said(online("push"), 3)
    assert Registry(online.url).get("/subjects") == []

    write(tmp_path, remedy)
    said(online("push"))
    assert f"enum Size {{\n  {first}" in Registry(online.url).get("/subjects/a.proto/versions/1")["schema"]


@pytest.mark.parametrize(("setting", "text", "status"), [
    ("", SIZED, 3), ("normalize = false", SIZED, 0), ("normalize = true", SIZED, 0), ("", SIZE, 0),
    ("normalize = false", r'syntax = "proto2"; message A { optional string a = 1 [default = "\303\251"]; }', 3)])
def test_a_check_predicts_the_verdict_on_a_default(online, tmp_path, setting, text, status):
    write(tmp_path, {"a.proto": text, TOML: f'{setting}\n[[subjects]]\nfiles = "a.proto"\ntopic = "a"\n'})
    assert ("DEFAULT_NOT_STORED" in said(online("check", "a.proto", "--subject", "a-value"), status)) == (status == 3)
    said(online("push"), status)

    said(online("register", "a-value", "a.proto"))
    said(online("check", "a.proto", "--subject", "a-value"))
    # With --level, no dry run says that the subject has the file.
    assert "DEFAULT_NOT_STORED" not in online("check", "a.proto", "--subject", "a-value", "--level", "FULL").stdout


def test_a_moved_default_is_refused_for_a_field_of_an_importer(online, tmp_path):
    write(tmp_path, {"size.proto": SIZE, "b.proto": 'syntax = "proto2"; import "size.proto"; message B { optional shop.Size size = 1; }'})
    assert "changes the default of B.size" in said(online("push"), 3)
    write(tmp_path, {TOML: '[[subjects]]\nfiles = "size.proto"\nnormalize = false\n'})
    said(online("push"))


def test_a_sorted_enum_passes_if_no_field_takes_its_first_constant(online, tmp_path):
    write(tmp_path, {"a.proto": SIZE + " message A { required Size one = 1; repeated Size many = 2; optional int32 other = 3; }"})
    said(online("push"))


@pytest.mark.parametrize("flags", [(), ("--normalize",)])
def test_a_registered_file_with_a_moved_default_gets_no_new_version(online, tmp_path, flags):
    write(tmp_path, {"a.proto": SIZED})
    said(online("register", "a.proto", "a.proto", *flags))
    assert "changes: 0," in said(online("push"))


@pytest.mark.parametrize(("kind", "value", "remedy"), [
    ("double", "3.141592653589793", "normalize"), ("double", "1e30", "normalize"), ("float", "1e30", None), ("double", "2.50", None), ("int32", "010", None),
    ("string", r'"\303\251"', "characters"), ("string", r'"\xC3\xA9"', "characters"), ("string", r'"\\303\101"', None)])
def test_a_default_that_would_be_stored_as_another_is_refused(online, tmp_path, kind, value, remedy):
    text = f'syntax = "proto2"; message A {{ optional {kind} a = 1 [default = {value}]; }}'
    write(tmp_path, {"a.proto": text})
    if remedy:
        assert remedy in said(online("push"), 3)
        write(tmp_path, {TOML: "normalize = false"} if remedy == "normalize" else {"a.proto": text.replace(value, '"é"')})
    assert "the default" not in said(online("push"))


def test_an_escaped_default_of_bytes_is_named_when_the_registry_refuses_it(online, tmp_path):
    write(tmp_path, {"a.proto": r'syntax = "proto2"; message A { optional bytes a = 1 [default = "\377"]; }'})
    assert "the default in line 1 changes" in said(online("push"), 3)


@pytest.mark.parametrize(("rule", "reason"), [
    ('subject = ":.x:b"', "cannot refer to a"), ('subject = ":.:a"', "both have the subject"), ('subject = "other"', "is an alias of a"),
    *[(f'subject = "b"\nmetadata.properties."confluent:version" = {value}', "would be version 1") for value in ('"7"', "7", '"abc"', "1.0", "true")]])
def test_a_rule_that_cannot_work_is_refused_before_the_first_write(online, tmp_path, rule, reason):
    said(online("config", "other", "--set", "alias=a"))
    rules = f'[[subjects]]\nfiles = "a.avsc"\nsubject = "a"\n[[subjects]]\nfiles = "b.avsc"\n{rule}\n'
    write(tmp_path, {"a.avsc": record("A"), "b.avsc": record("B", a="A"), TOML: rules})
    assert reason in said(online("push", "--dry-run"), 3) and reason in said(online("push"), 3)
    assert online("subjects").stdout == ""


def descriptors(folder, out):
    """The files by name, with their declarations sorted."""
    def sort(message):
        for field, value in message.ListFields():
            if field.name == "dependency":
                value.sort()
            elif field.name == "options" and not value.ByteSize():
                message.ClearField("options")
            elif field.message_type and hasattr(value, "sort"):
                for item in value:
                    sort(item)
                value.sort(key=lambda item: item.SerializeToString())

    protoc(folder, "-o", str(out))
    files = FileDescriptorSet.FromString(out.read_bytes())
    sort(files)
    return {file.name: file for file in files.file}


def assert_round_trip(online, tree, tmp_path):
    said(online("push", tree))
    said(online("pull", "*.proto", "--to", "pulled"))
    assert descriptors(tmp_path / "pulled", tmp_path / "set") == descriptors(tree, tmp_path / "set")


def test_a_pushed_file_comes_back_and_is_no_change(online, tmp_path):
    write(tmp_path, {**SHOP, "proto/a.proto": 'syntax = "proto3"; package p; message A { enum T { ZERO = 0; LESS = -1; } T t = 1; }'})
    assert_round_trip(online, tmp_path / "proto", tmp_path)
    said(online("diff", "subject:a.proto", "proto/a.proto", "--exit-code"))
    for command in ("lookup", "register"):
        assert json.loads(online(command, "a.proto", "proto/a.proto", "--output=json").stdout)["version"] == 1


def test_real_files_come_back(online, tmp_path, shared):
    assert_round_trip(online, shared / "real/opentelemetry", tmp_path)


def test_a_subject_is_promoted_with_its_metadata_and_imports(online, serve, tmp_path):
    write(tmp_path, {**SHOP, TOML: 'roots = ["avro"]\nmetadata.properties.owner = "shop"'})
    said(online("push"))
    write(tmp_path, {TOML: 'roots = ["avro"]'})
    assert "are not in registrar.toml" in said(online("pull", "shop.Bu*", "--to", "pulled"))
    said(online("export", "--folder", "out", "--only", "shop.Bu*"))
    other = ("--url", serve().url)
    assert "changes: 1," in said(online("apply", "out", "--only", "*Address", *other))
    said(online("apply", "out", *other))
    assert online("subjects", *other).stdout.split() == ["shop.Address", "shop.Buyer"]
    assert "owner" in said(online("get", "shop.Buyer", "--output=json", *other))


def test_old_versions_and_subjects_without_files_are_found(online, tmp_path):
    write(tmp_path, {"a.avsc": record("A", a="int"), "b.avsc": record("B", a="A"), TOML: ""})
    said(online("push"))
    os.remove(tmp_path / "b.avsc")
    for kind in ("long", ["long", "null"]):
        write(tmp_path, {"a.avsc": record("A", a=kind)})
        assert "without a file, which stay: B" in said(online("push", "--verbose"))
    assert "needs --yes" in said(online("delete", "A", "--keep-last", "1"), 2)
    assert "version 1 stays" in said(online("delete", "A", "--keep-last", "1", "--yes"))
    assert json.loads(online("versions", "A", "--output=json").stdout) == [1, 3]


def test_an_entry_counts_if_it_is_appended_to_a_rule_of_the_environment(online, tmp_path):
    project = '[[environments.live.subjects]]\nfiles = "*.avsc"\nsubject = "orders"\n'
    write(tmp_path, {TOML: project, "a.avsc": record("A", id="int")})
    said(online("push", "--env", "live"))

    write(tmp_path, {"a.avsc": record("A", id="string")})
    write(tmp_path, {TOML: project + entries(said(online("push", "--env", "live"), 3))})
    said(online("push", "--env", "live"))
