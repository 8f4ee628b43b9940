"""Changes from real repositories and connectors, each with its right verdict."""
import pytest

from support.approving import STEPS, Project


def record(*fields):
    return {"a.avsc": {"type": "record", "name": "Room", "fields": [{"name": "id", "type": "long"}, *fields]}}


@pytest.mark.parametrize(("kind", "default", "first"), [
    (["string", "null"], None, "null"), (["null", "int"], 0, "int"), ({"type": "array", "items": ["float", "null"]}, [None], "null")])
def test_a_default_of_a_later_branch_is_a_loss(online, tmp_path, kind, default, first):
    project = Project(online, tmp_path, record())
    project.write(record({"name": "extra", "type": kind, "default": default}))
    for step in STEPS[1:]:
        assert f'put "{first}" first' in project.refusal(*step).stdout


def test_a_text_column_may_become_json_xml_or_a_uuid(online, tmp_path):
    project = Project(online, tmp_path, record({"name": "extra", "type": "string"}))
    for name in ("Json", "Xml", "Uuid"):
        project.write(record({"name": "extra", "type": {"type": "string", "connect.name": f"io.debezium.data.{name}"}}))
        assert "warning" not in project.merge().stdout


@pytest.mark.parametrize(("keyword", "is_required"), [("anyOf", False), ("anyOf", True), ("oneOf", True)])
def test_a_branch_without_a_tag_may_gain_a_property_of_another(online, tmp_path, keyword, is_required):
    def channel(**more):
        branches = [{"street": {"type": "string"}} | more, {"phone": {"type": "string"}, "attempts": {"type": "integer"}}]
        return {"a.json": {keyword: [{"type": "object", "properties": own, "required": list(own)[:is_required]} for own in branches]}}

    project = Project(online, tmp_path, channel(), 'policy = "LENIENT"')
    project.write(channel(street={"type": "integer"}))
    project.refusal("push")
    project.write(channel(attempts={"type": "integer"}))
    for step in STEPS:
        project.must(*step)


@pytest.mark.parametrize("pointer", ["", "#/properties/next"])
@pytest.mark.parametrize(("paths", "references", "has_ids"), [
    (["a.json", "b.json", "c.json"], ["b.json", "./c.json"], False),
    (["rum/a.json", "rum/b.json", "rum/c.json"], ["b.json", "c.json"], True),
    (["a.json", "rum/b.json", "common/c.json"], ["rum/b.json", "../common/c.json"], True)])
def test_a_chain_of_references_in_draft_7_is_followed(online, tmp_path, paths, references, has_ids, pointer):
    def files(kind):
        values = [*({"$ref": name + pointer} for name in references), {"type": kind}]
        head = {"$schema": "http://json-schema.org/draft-07/schema#", "type": "object"}
        return {path: head | ({"$id": path} if has_ids else {}) | {"properties": {"next": value}} for path, value in zip(paths, values, strict=True)}

    project = Project(online, tmp_path, files("string"))
    assert "changes: 0" in project.merge().stdout
    project.write(files("integer"))
    assert "refused: 3" in project.refusal("push").stdout
    assert "invalid" not in project.refusal(*STEPS[0]).stdout


@pytest.mark.parametrize(("definition", "status"), [("message Size {}", 3), ("enum Size { SMALL = 0; }", 0)])
def test_lint_knows_the_imported_type_of_a_field_that_returns(online, tmp_path, definition, status):
    def box(text):
        return {"box.proto": f'syntax = "proto3"; {text}'}

    first = box('import "size.proto"; message Box { Size size = 1; }') | {"size.proto": f'syntax = "proto3"; {definition}'}
    project = Project(online, tmp_path, first)
    project.write(box("message Box { reserved 1; }"))
    project.merge()
    project.write(box("message Box { int32 size = 1; }"))
    assert [online(*step).returncode for step in STEPS[1:]] == [status, status]


def test_lint_measures_from_the_live_version_of_a_subject(online, tmp_path):
    lint = ("lint", "a.avsc", "--subject", "Room")
    project = Project(online, tmp_path, record({"name": "area", "type": "long"}))
    live = project.must("get", "Room").stdout
    project.must(*lint)

    project.write(record({"name": "area", "type": "long"}, {"name": "beds", "type": "int"}))
    assert "no-default at Room.beds" in project.refusal(*lint).stdout
    project.write(record({"name": "area", "type": {"type": "long", "logicalType": "timestamp-millis"}}))
    project.must("register", "Room", "a.avsc", "--force")
    project.must("delete", "Room", "--version", "2")
    project.write({"a.avsc": live.strip()})
    project.must(*lint)
