"""What `pull` writes, keeps and says, and what `push` then does with the project."""
import json

import pytest

from serve.terminal import on_terminal
from support.registry import Registry, quoted, reference
from support.schema_trees import closed, record, said, write

AUDIT = 'syntax = "proto3"; message Audit { string actor = 1; %s }'
PAYMENT = 'syntax = "proto3"; import "audit.proto"; message %s { Audit audit = 1; }'
NOTE = {"name": "note", "type": "string", "default": ""}


@pytest.fixture
def registry(online):
    return Registry(online.url)


def register_proto(registry, subject, text, **more):
    registry.do("POST", f"/subjects/{quoted(subject)}/versions", {"schemaType": "PROTOBUF", "schema": text, **more})


def latest(registry, subject):
    return registry.get(f"/subjects/{quoted(subject)}/versions/latest")


def add_note(path):
    schema = json.loads(path.read_text())
    path.write_text(json.dumps(schema | {"fields": [*schema["fields"], NOTE]}))


def register_money(registry, **importers):
    registry.register("Money", record("Money"))
    registry.register("Money", record("Money") | {"fields": [NOTE | {"name": "unit"}]})
    for name, version in importers.items():
        registry.register(name, record(name, total="Money"), references=[reference("Money", "Money", version)])


def test_an_import_that_was_not_selected_stays_its_owners(online, registry, tmp_path):
    register_proto(registry, "audit.proto", AUDIT % "")
    register_proto(registry, "pay", PAYMENT % "Pay", references=[reference("audit.proto", "audit.proto")])
    said(online("pull", "pa*"))
    said(online("init"))
    register_proto(registry, "audit.proto", AUDIT % "string reason = 2;")
    write(tmp_path, {"registrar.toml": 'level = "FULL"\n' + (tmp_path / "registrar.toml").read_text(),
                     "pay.proto": (PAYMENT % "Pay").replace("}", "string note = 2; }")})

    said(online("push"))
    assert latest(registry, "pay")["version"] == 2 and latest(registry, "pay")["references"][0]["version"] == 1
    assert latest(registry, "audit.proto")["version"] == 2
    assert registry.ask("GET", "/config/audit.proto")[0] == 404


def test_a_pull_into_an_edited_project_names_the_imports_that_push_would_own(online, registry, tmp_path):
    register_proto(registry, "audit.proto", AUDIT % "")
    register_proto(registry, "pay", PAYMENT % "Pay", references=[reference("audit.proto", "audit.proto")])
    write(tmp_path, {"registrar.toml": "# ours\n"})
    assert "would treat audit.proto as this project's own" in said(online("pull", "pa*"))


def test_a_second_pull_keeps_each_subject_in_its_context(online, registry):
    for subject in ":.a:one", ":.b:two", "three":
        registry.register(subject, record(subject.rsplit(":")[-1]))
    for pattern in ":.a:*", ":.b:*", ":.:*":
        said(online("pull", pattern))
    said(online("init"))
    assert "changes: 0, unchanged: 3," in said(online("push"))


def test_one_edit_of_a_shared_type_reaches_its_current_importers(online, registry, tmp_path):
    register_money(registry, Current=2, Behind=1)
    assert "the Avro types that Behind referred to" in said(online("pull", "*", "--keep-references"))
    add_note(tmp_path / "Money.avsc")

    said(online("push"))
    assert latest(registry, "Current")["references"][0]["version"] == 3
    assert latest(registry, "Behind")["version"] == 1


def test_a_type_with_two_files_stays_inside_its_importers(online, registry):
    register_money(registry, Current=2)
    registry.register("prices", record("Money", cents="long"))
    assert "the Avro types that Current referred to" in said(online("pull", "*", "--keep-references"))
    assert "changes: 0, unchanged: 3," in said(online("push"))


@pytest.mark.parametrize("setting, is_kept", [("", True), ("inline = true\n", False)])
def test_a_reference_is_kept_unless_its_end_is_asked_for(online, registry, tmp_path, setting, is_kept):
    register_money(registry, Current=2, Behind=1)
    said(online("pull", "Current", "Behind"))
    write(tmp_path, {"registrar.toml": setting})
    add_note(tmp_path / "Current.avsc")
    said(online("push", "Current.avsc"))
    assert bool(latest(registry, "Current").get("references")) == is_kept


def test_the_newest_imported_version_is_written_and_the_others_are_named(online, registry, tmp_path):
    for version, field in enumerate(["", "string reason = 2;"], 1):
        register_proto(registry, "audit.proto", AUDIT % field)
        register_proto(registry, f"pay{version}", PAYMENT % f"Pay{version}", references=[reference("audit.proto", "audit.proto", version)])
    assert "`push` will give pay1 a new version, because the folder gets audit.proto@2" in said(online("pull", "pay2", "pay1"))
    assert "reason" in (tmp_path / "audit.proto").read_text()


@pytest.mark.parametrize("name, text", [
    ("package.json", '{"name": "shop", "type": "module"}'),
    ("tsconfig.json", '{// "type": "none"\n"compilerOptions": {},}'),
    ("compose.yaml", "services:\n  shop: {}\n"),
    ("Makefile", "all:\n"),
])
def test_a_file_that_is_no_schema_is_never_replaced(online, registry, tmp_path, name, text):
    registry.register("part", {"type": "string"}, schemaType="JSON")
    registry.register("whole", closed(part={"$ref": name}), schemaType="JSON", references=[reference(name, "part")])
    write(tmp_path, {name: text})

    assert f"{name}: it is no schema" in said(online("pull", "whole", "--replace"), 1)
    assert (tmp_path / name).read_text() == text and not (tmp_path / "whole.json").exists()
    assert ("no name of a schema file" in said(online("pull", "whole", "--to", "empty"))) == (name == "Makefile")


@pytest.mark.parametrize("words", [["pay"], ["pay@1"], ["pay", "--replace"], ["pa*", "--replace"]])
def test_a_file_that_means_the_same_is_kept(online, registry, tmp_path, words):
    text = "// Who has done it.\n" + AUDIT % ""
    write(tmp_path, {"audit.proto": text})
    said(online("push"))
    register_proto(registry, "pay", PAYMENT % "Pay", references=[reference("audit.proto", "audit.proto")])

    said(online("pull", *words))
    assert (tmp_path / "audit.proto").read_text() == text


def test_a_warning_about_many_subjects_takes_one_line(online, registry, tmp_path):
    names = [f"s{number}" for number in range(9)]
    for name in names:
        registry.register(name, record(name), metadata={"properties": {"owner": "shop"}})
        registry.do("PUT", f"/config/{name}", {"compatibility": "NONE"})
    write(tmp_path, {"registrar.toml": "# ours\n"})

    for command, count in (["pull", "*"], 1), (["push"], 1):
        brief, verbose = online(*command).stderr.splitlines(), online(*command, "--verbose").stderr.splitlines()
        assert len(brief) == len(verbose) == count
        assert all("9 " in line and "and 4 more; --verbose lists all" in line for line in brief)
        assert all(name in line for line in verbose for name in names)


def test_pull_init_and_check_show_progress_only_on_a_terminal(online, registry, tmp_path):
    register_money(registry, Current=2)
    environment = {"SCHEMA_REGISTRY_URL": online.url, "HOME": str(tmp_path), "TERM": "xterm"}
    for command, label in (["pull", "*"], "fetching"), (["init", "--dry-run"], "reading"), (["check", "--validate"], "checking"):
        status, shown = on_terminal(*command, env=environment, cwd=tmp_path)
        assert status == 0 and f"{label} " in shown and " left" in shown, shown
        assert f"{label} " not in said(online(*command))


@pytest.mark.parametrize("imported", [1, 2, 3])
@pytest.mark.parametrize("language", ["PROTOBUF", "JSON", "AVRO"])
def test_an_importer_stays_if_the_versions_of_a_copy_differ_only_in_metadata(online, registry, language, imported):
    name, shared, importer = {
        "PROTOBUF": ("audit.proto", AUDIT % "", PAYMENT % "Pay"),
        "JSON": ("audit.json", json.dumps({"type": "string"}), json.dumps(closed(audit={"$ref": "audit.json"}))),
        "AVRO": ("Audit", json.dumps(record("Audit")), json.dumps(record("Pay", audit="Audit"))),
    }[language]
    for more in {}, {"metadata": {"properties": {"owner": "risk"}}}, {"metadata": {"properties": {"owner": "legal"}}}:
        registry.do("POST", f"/subjects/{name}/versions", {"schemaType": language, "schema": shared, **more})
    registry.do("POST", "/subjects/pay/versions", {"schemaType": language, "schema": importer, "references": [reference(name, name, imported)]})

    said(online("pull", "pa*", "--keep-references"))
    assert "changes: 0, unchanged: 2," in said(online("push"))


@pytest.mark.parametrize("flags", [["--dry-run"], []])
def test_a_copy_that_would_replace_the_owners_latest_version_is_refused(online, registry, tmp_path, flags):
    register_proto(registry, ":.staging:audit.proto", AUDIT % "")
    register_proto(registry, ":.staging:pay", PAYMENT % "Pay", references=[reference("audit.proto", "audit.proto", 1)])
    register_proto(registry, ":.prod:audit.proto", AUDIT % "string reason = 2;")
    said(online("pull", ":.staging:pa*"))
    with (tmp_path / "registrar.toml").open("a") as project:
        project.write('\n[environments.prod]\ncontext = "prod"\n\n[environments.empty]\ncontext = "empty"\n')
    warning = "audit.proto is a copy of another team's file, and equals no version of"

    assert f"{warning} :.prod:audit.proto" in said(online("push", "--env", "prod", *flags), 3)
    assert warning not in said(online("push", "--env", "empty", *flags))
    assert warning not in said(online("push", *flags))


@pytest.fixture
def pulled_copy(online, registry, tmp_path):
    """The file audit.proto, which a pull of its importer has written as a copy."""
    register_proto(registry, "audit.proto", AUDIT % "")
    register_proto(registry, "pay", PAYMENT % "Pay", references=[reference("audit.proto", "audit.proto")])
    said(online("pull", "pa*"))
    return tmp_path / "audit.proto"


def test_a_refused_copy_is_called_a_copy(online, pulled_copy):
    assert "is a copy" not in said(online("push"))
    pulled_copy.write_text(pulled_copy.read_text().replace("string", "int64"))
    assert "audit.proto is a copy of another team's file" in said(online("push"), 3)


def test_a_copy_that_is_behind_gets_a_next_step(online, registry, pulled_copy):
    register_proto(registry, "audit.proto", AUDIT % "string reason = 2;")
    assert "`registrar pull SUBJECT --replace`" in said(online("push"))

    said(online("pull", "audit.proto", "--replace"))
    assert "has a newer version" not in said(online("push"))
    assert latest(registry, "pay")["references"][0]["version"] == 2


def test_a_named_copy_is_not_left_out_in_silence(online, pulled_copy):
    assert "this push leaves out audit.proto" in said(online("push", "audit.proto"))
    assert "leaves out" not in said(online("push", "audit.proto", "pay.proto"))


def test_init_puts_the_push_of_pulled_protobuf_before_normalizing_producers(online, pulled_copy):
    assert "push first, and set normalize.schemas=true only if `push --verbose` does not warn" in said(online("init"))
    assert "producers with normalize.schemas=true do not find pay.proto" in said(online("push", "--verbose"))
    assert "normalize.schemas" not in said(online("push"))


def test_the_project_of_an_earlier_release_only_gets_further_rules(online, registry, tmp_path):
    earlier = '# These rules keep the pulled files on their subjects.\n\n[[subjects]]\nfiles = "//trips.avsc"\nsubjects = ["trips"]\n'
    write(tmp_path, {"registrar.toml": earlier, "trips.avsc": record("Trip")})
    said(online("push"))
    said(online("config", "trips", "--level", "FULL"))
    register_proto(registry, "audit.proto", AUDIT % "")
    register_proto(registry, "pay", PAYMENT % "Pay", references=[reference("audit.proto", "audit.proto")])

    warnings = said(online("pull", "tri*", "pa*"))
    assert (tmp_path / "registrar.toml").read_text() == earlier + '\n[[subjects]]\nfiles = "//pay.proto"\nsubjects = ["pay"]\n'
    assert 'add `level = "FULL"`' in warnings and "would treat audit.proto as this project's own" in warnings


@pytest.mark.parametrize("schema", [{"title": "Note", "description": "Anything."}, {"$id": "note", "$comment": "Anything."}])
def test_a_schema_of_annotations_is_replaced(online, registry, tmp_path, schema):
    registry.register("note", schema, schemaType="JSON")
    said(online("pull", "note"))
    registry.register("note", schema | {"title": "Memo"}, schemaType="JSON")

    said(online("pull", "note", "--replace"))
    assert json.loads((tmp_path / "note.json").read_text())["title"] == "Memo"
