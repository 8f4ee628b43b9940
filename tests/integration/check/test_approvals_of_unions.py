"""An entry for a JSON union that has changed its branches approves no edit of a branch that stays, wherever its text has moved."""
import random

import pytest

from support.approving import STEPS, Project, entries

TEXT = {"type": "string"}
SCALARS = ["null", "boolean", "integer", "array"]
PLACES = ["inline", "titled", "definition", "renamed", "file"]
# Under FORWARD, the versions swap their roles, so there the old version has the harmful keyword, and the new one drops it.
HARMS = [{"type": "integer"}, TEXT | {"maxLength": 3}, TEXT | {"format": "email"}]


def closed(**properties):
    return {"type": "object", "additionalProperties": False, "properties": properties}


class Union:
    """One version of a union: its branches by their names, and where each is written."""

    def __init__(self, names, is_tagged, rng):
        self.names, self.is_tagged = rng.sample(names, len(names)), is_tagged
        self.places = {name: rng.choice(PLACES) for name in names}

    def files(self, keyword, leaves, note=""):
        files, definitions = {}, {}

        def branch(name):
            if name in SCALARS:
                return {"type": name}
            tag = {"kind": {"const": name}} if self.is_tagged else {}
            schema = closed(**tag, **{f"{name}_id": TEXT, f"{name}_to": closed(zip=leaves.get(name, TEXT))})
            schema |= {"required": [*tag, f"{name}_id"], "description": note}
            match self.places[name]:
                case "inline":
                    return schema
                case "titled":
                    return schema | {"title": name}
                case "file":
                    files[f"{name}.json"] = schema
                    return {"$ref": f"{name}.json"}
                case place:
                    definitions[f"{place}_{name}"] = schema
                    return {"$ref": f"#/definitions/{place}_{name}"}

        branches = [branch(name) for name in self.names]
        value = {keyword: branches} if len(branches) > 1 else branches[0]
        return files | {"a.json": closed(event=value) | {"definitions": definitions}}


@pytest.mark.parametrize("seed", [*range(6), *(pytest.param(seed, marks=pytest.mark.long)
                                               for seed in range(6, 40))])
@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD"])
def test_an_entry_for_a_lost_branch_lasts_and_hides_no_harm_in_the_others(online, tmp_path, level, seed):
    rng = random.Random(seed)
    keyword, is_tagged, harm = rng.choice(["oneOf", "anyOf"]), rng.random() < 0.6, rng.choice(HARMS)
    victim, *others = ["paid", *rng.sample([*SCALARS, "sent", "lost", "found", "held"], 6)]
    kept = [victim, *others[:rng.randint(0, 2)]]
    writer = Union(kept + others[2:rng.randint(3, 4)], is_tagged, rng)
    reader = Union(kept + others[4:rng.randint(4, 6)], is_tagged, rng)
    old, new = (writer, reader) if level == "BACKWARD" else (reader, writer)
    before, after = ({}, {victim: harm}) if level == "BACKWARD" else ({victim: harm}, {})

    settings = f'level = "{level}"\nsubjects = [{{files = "a.json", topic = "a"}}]'
    # A file that stays where it is would be refused by itself.
    if old.places[victim] == "file":
        old.places[victim] = "definition"
    project = Project(online, tmp_path, old.files(keyword, before), settings)
    project.write(new.files(keyword, before))
    project.accept(entries(project.refusal(*STEPS[0])))
    project.write(new.files(keyword, before, note="Reworded"))
    project.must(*STEPS[0])

    project.write(new.files(keyword, after))
    assert f"event.{victim}_to.zip" in project.refusal(*STEPS[0]).stdout


@pytest.mark.parametrize("place", [{}, {"type": "array"}])
def test_an_entry_for_a_nullable_object_lasts_and_approves_no_further_branch(online, tmp_path, place):
    def files(value):
        return {"a.json": closed(address=place | {"items": value} if place else value)}

    address, null = closed(zip=TEXT, town=TEXT), {"type": "null"}
    project = Project(online, tmp_path, files(address), 'level = "FORWARD"')
    project.write(files({"oneOf": [null, address]}))
    project.accept(entries(project.refusal("push")))
    project.write(files({"oneOf": [null, closed(zip=TEXT)]}))
    project.must(*STEPS[2])

    project.write(files({"oneOf": [null, address, {"type": "boolean"}]}))
    for step in (STEPS[0], STEPS[2]):
        assert '{"type":"boolean"}' in project.refusal(*step).stdout

    project.write(files({"oneOf": [null, address, closed(box=TEXT) | {"required": ["box"]}]}))
    assert "box" in project.refusal(*STEPS[0]).stdout


def test_an_entry_for_the_type_of_a_branch_approves_no_loss_of_another(online, tmp_path):
    def files(kind, *others):
        return {"a.json": closed(code={"oneOf": [{"$ref": "#/definitions/Code"}, *others]}) | {"definitions": {"Code": {"type": kind}}}}

    project = Project(online, tmp_path, files("string", {"type": "null"}, {"type": "array"}))
    project.write(files("integer", {"type": "null"}, {"type": "array"}))
    project.accept(entries(project.refusal("push")))

    project.write(files("integer", {"type": "array"}))
    for step in (STEPS[0], STEPS[2]):
        assert '{"type":"null"}' in project.refusal(*step).stdout


def event(kind, is_open=False, **properties):
    return closed(kind={"const": kind}, **properties) | {"required": ["kind"], "additionalProperties": is_open}


def test_an_entry_for_a_removed_event_approves_no_overlap_of_the_others(online, tmp_path):
    project = Project(online, tmp_path, {"a.json": {"oneOf": [event("paid"), event("sent"), event("lost")]}})
    project.write({"a.json": {"oneOf": [event("paid"), event("sent")]}})
    project.accept(entries(project.refusal("push")))

    project.write({"a.json": {"oneOf": [event("paid"), event("sent"), event("paid", reason=TEXT)]}})
    for step in (STEPS[0], STEPS[2]):
        assert "may match several branches" in project.refusal(*step).stdout


@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD"])
def test_an_entry_within_a_union_approves_no_other_property_of_an_open_object(online, tmp_path, level):
    def files(kind, has_note):
        note = {"note": TEXT} if has_note else {}
        return {"a.json": {"oneOf": [event("paid", is_open=True, net={"type": kind}, **note), event("sent", is_open=True)]}}

    had_note = level == "FORWARD"
    project = Project(online, tmp_path, files("integer", had_note), f'level = "{level}"')
    project.write(files("string", had_note))
    project.accept(entries(project.refusal("push")))
    project.must(*STEPS[2])

    project.write(files("string", not had_note))
    for step in (STEPS[0], STEPS[2]):
        assert "The property note is declared only" in project.refusal(*step).stdout


def test_another_type_of_a_nullable_value_is_one_finding(online, tmp_path):
    project = Project(online, tmp_path, {"a.json": closed(code={"oneOf": [{"type": "null"}, TEXT]})})
    project.write({"a.json": closed(code={"oneOf": [{"type": "null"}, {"type": "integer"}]})})
    assert project.refusal(*STEPS[0]).stdout.count("The property code") == 1


@pytest.mark.parametrize("around", [lambda value: value, lambda value: {"allOf": [{"type": "object"}, value]}], ids=["plain", "allOf"])
@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD"])
def test_an_entry_for_a_nullable_import_is_about_its_one_use_and_outlasts_harmless_edits(online, tmp_path, level, around):
    def value(schema, reads_null):
        return {"oneOf": [{"type": "null"}, schema]} if reads_null == (level == "BACKWARD") else schema

    def files(*changed, is_edited=False):
        town = {"town": TEXT} if is_edited == (level == "BACKWARD") else {}
        events = {name: around(closed(address=value({"$ref": "address.json"}, name not in changed), note=value(TEXT, is_edited)))
                  for name in ("paid.json", "sent.json")}
        return events | {"address.json": closed(street=TEXT, **town) | {"required": ["street"]}}

    project = Project(online, tmp_path, files(), f'level = "{level}"')
    project.write(files("paid.json"))
    refusal = project.refusal(*STEPS[0])
    assert refusal.stdout.count("The property") == 1, refusal.stdout
    assert [entry.split('"')[1] for entry in entries(refusal)] == ["paid.json"]

    project.accept(entries(refusal))
    project.write(files("paid.json", is_edited=True))
    for step in STEPS:
        project.must(*step)

    project.write(files("paid.json", "sent.json"))
    for step in (STEPS[0], STEPS[2]):
        assert [entry.split('"')[1] for entry in entries(project.refusal(*step))] == ["sent.json"]


@pytest.mark.parametrize("kept", [[], ["id"], ["kind"]])
def test_a_property_that_becomes_optional_is_not_blamed_on_the_envelope(online, tmp_path, kept):
    def files(*required):
        own = {"properties": {"kind": TEXT, "net": TEXT}, "required": [*kept, *required]}
        return {"a.json": {"allOf": [{"$ref": "envelope.json"}, own]}, "envelope.json": {"type": "object", "required": ["id"]}}

    project = Project(online, tmp_path, files("net"), 'level = "FULL"')
    project.write(files())
    refusal = project.refusal(*STEPS[0])
    assert refusal.stdout.count("The property") == 1, refusal.stdout


@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD"])
def test_requiring_what_other_events_require_is_one_finding_and_hides_no_other(online, tmp_path, level):
    def files(requires, has_format):
        mail = TEXT | {"format": "email"} if has_format else TEXT
        required = {"required": ["kind", "id"]}
        return {"a.json": {"oneOf": [event("paid", id=TEXT) | (required if requires else {}), event("sent", id=TEXT, mail=mail) | required,
                                    event("lost", id=TEXT) | required]}}

    was_strict = level == "FORWARD"
    project = Project(online, tmp_path, files(was_strict, was_strict), f'level = "{level}"')
    project.write(files(not was_strict, was_strict))
    refusal = project.refusal(*STEPS[0])
    assert refusal.stdout.count("The property") == 1, refusal.stdout

    project.accept(entries(refusal))
    project.must(*STEPS[2])
    project.write(files(not was_strict, not was_strict))
    assert "The property mail" in project.refusal(*STEPS[0]).stdout


def test_a_break_in_an_import_is_not_taken_for_missing_references(online, tmp_path):
    project = Project(online, tmp_path, {"a.json": {"oneOf": [{"$ref": "paid.json"}, event("sent")]}, "paid.json": event("paid", id=TEXT)})
    project.must("rules", "delete", "evolution-lint")
    project.must("config", "paid.json", "--level", "NONE")
    project.write({"paid.json": event("paid", id={"type": "integer"})})
    assert "without its references" not in project.refusal(*STEPS[2], "--verbose").stdout
