"""Whoever is offered a way past a refusal has seen all that it lets through, and nobody is asked about the same harm twice."""
import json
import os
import random
import re
import subprocess
from pathlib import Path

import pytest

from serve.paths import ROOT
from serve.process import binary
from serve.stub import forward
from support.approving import STEPS, Project, entries
from support.registry import Registry
from support.small_schemas import closed, decimal, proto, record


def protobuf_file(name, inner, fields, note):
    members = [f"{kind} {field} = {int(field[1:]) + 2};" for field, kind in fields.items()]
    head, member = (f'import "{inner}.proto";', f"{inner} inner = 1;") if inner else ("", "")
    return proto(f"// {note}", head, f"message {name} {{", member, *members, "}")


def avro_file(name, inner, fields, note):
    fields = fields | ({"inner": inner} if inner else {})
    members = [{"name": field, "type": ["null", kind], "default": None, "doc": note} for field, kind in fields.items()]
    return {"type": "record", "name": name, "namespace": "depot", "fields": members}


def json_file(_name, inner, fields, note):
    properties = {field: kind | {"description": note} for field, kind in fields.items()}
    return {"type": "object", "additionalProperties": False, "properties": properties | ({"inner": {"$ref": f"{inner}.json"}} if inner else {})}


# The type that each field begins with, and harmful ones: two breaks and two losses.
FORMATS = {
    "proto": (protobuf_file, "int64", ["string", "double", "int32", "bool"]),
    "avsc": (avro_file, decimal(2), ["int", "boolean", decimal(3), decimal(4)]),
    "json": (json_file, {"type": "string"}, [{"type": "integer"}, {"type": "string", "maxLength": 3}, {"type": "string", "format": "date"},
                                             {"type": "string", "format": "email"}]),
}
IMPORTS = {"Van": "Parcel", "Parcel": "Label", "Label": None}


class Schemas:
    """Three files, each of which imports the next."""

    def __init__(self, extension, rng):
        self.extension, self.rng = extension, rng
        self.print, self.plain, self.harmful = FORMATS[extension]
        self.fields = {f"f{number:03}": (rng.choice(list(IMPORTS)), self.plain) for number in range(24)}
        self.unharmed = rng.sample(list(self.fields), len(self.fields))
        self.notes = dict.fromkeys(IMPORTS, "")

    def files(self, **types):
        def fields_of(name):
            return {field: types.get(field, kind) for field, (owner, kind) in self.fields.items() if owner == name}

        return {f"{name}.{self.extension}": self.print(name, inner, fields_of(name), self.notes[name]) for name, inner in IMPORTS.items()}

    def edit_harmlessly(self):
        self.notes[self.rng.choice(list(IMPORTS))] += "x"
        self.fields = {f"f{len(self.fields):03}": (self.rng.choice(list(IMPORTS)), self.plain)} | self.fields

    def harm(self):
        field = self.unharmed.pop()
        self.fields[field] = self.fields[field][0], self.rng.choice(self.harmful)
        return field


def approve_each_harm_once(project, schemas, harmed):
    approved = set()
    for step in schemas.rng.sample(STEPS, len(STEPS)):
        done = project.run(*step)
        if done.returncode == 0:
            continue
        # Examples and excerpts name other fields too.
        sentences = re.findall(r"(?m)^ +(?:The (?:type|property|same) .*|(?:warning: )?type-changed at .*)", done.stdout)
        shown = set(re.findall(r"f\d{3}", " ".join(sentences)))
        assert done.returncode == 3 and shown and shown <= harmed - approved, done.stdout
        assert {entry.split('"')[1].split(".")[0] for entry in entries(done)} == {schemas.fields[field][0] for field in shown}, done.stdout
        project.accept(entries(done))
        approved |= shown
    assert approved == harmed


@pytest.mark.parametrize("seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 8))])
@pytest.mark.parametrize("level", ["BACKWARD", "BACKWARD_TRANSITIVE"])
@pytest.mark.parametrize("extension", FORMATS)
def test_an_entry_lasts_and_approves_only_what_was_shown(online, serve, tmp_path, extension, level, seed):
    rng = random.Random(f"{extension} {level} {seed}")
    schemas = Schemas(extension, rng)
    project = Project(online, tmp_path, schemas.files(), f'level = "{level}"')
    production = ["--url", serve().url, "--env", "production"]
    project.must("rules", "add", "--preset", "evolution-lint", *production[:2])
    project.must("push", *production)

    interval = rng.randint(2, 4)
    for commit in range(1, 5):
        harmed = {schemas.harm() for _ in range(rng.randint(0, 3))}
        project.write(schemas.files())
        approve_each_harm_once(project, schemas, harmed)

        # Neither another field nor another type of an approved one passes.
        for field in [schemas.unharmed[0], *sorted(harmed)[:1]]:
            project.write(schemas.files(**{field: rng.choice([kind for kind in schemas.harmful if kind != schemas.fields[field][1]])}))
            assert field in project.refusal("push").stdout

        # A colleague's edit is merged first.
        schemas.edit_harmlessly()
        project.write(schemas.files(**dict.fromkeys(harmed, schemas.plain)))
        project.merge()
        project.write(schemas.files())
        for step in STEPS[:2]:
            project.must(*step)
        accepted = " ".join(re.findall(r"accepted \(Intended\).*", project.merge().stdout))
        assert all(field in accepted for field in harmed)

        if commit % interval == 0:
            project.must("push", *production)


RECORDED = json.loads((ROOT / "tests/released/entries.json").read_text())


def recorded_entries():
    """Returns each change with the first release that has printed each of its entries, since equal entries work alike."""
    for name, change in RECORDED.items():
        first = {json.dumps(printed): release for release, printed in reversed(change["entries"].items())}
        yield from ((name, release) for release in first.values())


@pytest.mark.parametrize(("name", "release"), list(recorded_entries()))
def test_the_entries_of_a_release_keep_working_and_say_what_they_let_through(online, tmp_path, name, release):
    change = RECORDED[name]
    project = Project(online, tmp_path, change["old"], change["settings"])
    project.write(change["new"])
    project.refusal("push")

    project.accept(change["entries"][release])
    for step in STEPS:
        project.must(*step)
    assert "accepted (Intended): " in project.merge().stdout


@pytest.mark.parametrize(("name", "release"), [(name, release) for name, change in RECORDED.items() for release in change.get("lapsed", {})])
def test_a_refusal_prints_the_replacement_of_an_entry_that_has_lapsed(online, tmp_path, name, release):
    change, promote = RECORDED[name], ("push", "--env", "production")
    project = Project(online, tmp_path, change["old"], change["settings"])
    project.must(*promote)
    project.write(change["new"])
    project.accept(change["lapsed"][release])

    replacement = entries(project.refusal(*promote, "--dry-run"))
    assert entries(project.refusal("push", "--dry-run")) == replacement
    project.accept(replacement)

    for step in STEPS:
        project.must(*step)
    assert "accepted (Intended): " in project.merge().stdout
    assert "accepted (Intended): " in project.must(*promote).stdout


@pytest.mark.parametrize("other", ["born", "name"])
def test_an_approved_json_break_hides_no_loss(online, tmp_path, other):
    def person(*changes):
        properties = {"name": {"type": "string"}, "born": {"type": "string"}}
        for name, keywords in changes:
            properties[name] |= keywords
        return {"person.json": {"type": "object", "properties": properties}}

    project = Project(online, tmp_path, person())
    project.write(person(("name", {"maxLength": 30})))
    project.accept(entries(project.refusal(*STEPS[0])))

    project.write(person(("name", {"maxLength": 30}), (other, {"format": "date"})))
    for step in (STEPS[0], STEPS[2]):
        assert '"format": "date"' in project.refusal(*step).stdout


@pytest.mark.parametrize("level", ["BACKWARD", "BACKWARD_TRANSITIVE"])
@pytest.mark.parametrize("edit", ["removed", "retyped", "formatted"])
def test_an_entry_for_one_event_lasts_while_its_union_gains_others(online, tmp_path, edit, level):
    def event(kind, **keywords):
        return {"type": "object", "additionalProperties": False, "required": ["kind", f"{kind}_at"],
                "properties": {"kind": {"const": kind}, f"{kind}_at": {"type": "string"} | keywords}}

    project = Project(online, tmp_path, {"a.json": {"oneOf": [event("paid"), event("sent"), event("lost")]}}, f'level = "{level}"')
    changed = {"removed": [], "retyped": [event("lost", type="integer")], "formatted": [event("lost", format="date")]}[edit]
    project.write({"a.json": {"oneOf": [event("paid"), event("sent"), *changed]}})
    [entry] = entries(project.refusal("push"))
    assert "_" not in entry
    project.accept([entry])

    project.write({"a.json": {"oneOf": [event("paid", description="When"), event("sent"), *changed]}})
    project.merge()
    project.write({"a.json": {"oneOf": [event("found"), event("paid"), event("sent"), *changed]}})
    project.merge()


@pytest.mark.parametrize("fields", ["int64 net = 2; int64 tax = 1;", "int32 net = 1; int64 tax = 2;", "string net = 1; int64 tax = 2;"])
@pytest.mark.parametrize("rename", [{"Sum": "Amount"}, {"Sum": "Amount", "Bill": "Invoice"}, {"depot": "till"}])
def test_an_approved_protobuf_rename_hides_no_harm_within_the_type(online, tmp_path, rename, fields):
    text = proto("message Bill { Sum total = 1; }", "message Sum { int64 net = 1; int64 tax = 2; }")
    project = Project(online, tmp_path, {"a.proto": text})
    for old, new in rename.items():
        text = text.replace(old, new)
    project.write({"a.proto": text})
    refusal = project.refusal(*STEPS[0])
    assert "TYPE_REPLACED" not in refusal.stdout
    project.accept(entries(refusal))
    project.must(*STEPS[2])

    project.write({"a.proto": text.replace("int64 net = 1; int64 tax = 2;", fields)})
    refusal = project.refusal("push")
    assert re.search(r"\.net\b", refusal.stdout)
    project.accept(entries(refusal))
    project.merge()


@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD", "FULL"])
@pytest.mark.parametrize("keeps_old_type", [False, True])
def test_an_approved_type_of_a_protobuf_field_hides_no_harm_within_it(online, tmp_path, keeps_old_type, level):
    old = "message Sum { int64 net = 1; }"

    def replaced(kind):
        return {"a.proto": proto("message Bill { Amount total = 1; }", f"message Amount {{ {kind} net = 1; }}", old if keeps_old_type else "")}

    project = Project(online, tmp_path, {"a.proto": proto("message Bill { Sum total = 1; }", old)}, f'level = "{level}"')
    project.write(replaced("int64"))
    for step in STEPS:
        project.accept(entries(project.run(*step)))
        project.must(*step)

    project.write(replaced("sint64"))
    for step in STEPS:
        assert "Amount.net" in project.refusal(*step).stdout
    project.accept(entries(project.refusal("push")))
    project.merge()


@pytest.mark.parametrize("approved", ["NONE = 0; A = 1; B = 2; C = 3; D = 4;", "NONE = 0; B = 1; A = 2; C = 3; D = 4;"])
def test_an_approved_enum_of_a_protobuf_field_hides_no_further_constant(online, tmp_path, approved):
    def files(name, constants):
        return {"a.proto": proto(f"message Van {{ {name} size = 1; }}", f"enum {name} {{ {constants} }}")}

    project = Project(online, tmp_path, files("Size", "NONE = 0; A = 1; B = 2; C = 3; D = 4;"))
    project.write(files("Class", approved))
    project.accept(entries(project.refusal(*STEPS[1])))
    project.must(*STEPS[1])

    project.write(files("Class", approved.replace("C = 3; D = 4;", "D = 3; C = 4;")))
    assert "Class.C" in project.refusal(*STEPS[1]).stdout


def test_an_entry_for_a_package_does_not_serve_an_importer_that_changes_its_own(online, tmp_path):
    stop, trip = proto("message Stop { int32 id = 1; }"), proto("message Trip { int32 id = 1; }")
    project = Project(online, tmp_path, {"stop.proto": stop, "trip.proto": trip}, 'subjects = [{files = "trip.proto", topic = "trips"}]')
    project.write({"stop.proto": stop.replace("depot", "yard")})
    project.accept(entries(project.refusal("push")))
    project.merge()

    project.write({"trip.proto": trip.replace("depot;", 'yard; import "stop.proto";')})
    for step in STEPS:
        assert [entry.split('"')[1] for entry in entries(project.refusal(*step))] == ["trip.proto"]


@pytest.mark.parametrize("combination", ["oneOf", "anyOf"])
@pytest.mark.parametrize("others", [[{"type": "null"}], [{"type": "null"}, {"type": "array"}]])
def test_an_entry_for_a_dropped_json_union_hides_no_break_in_the_branch_that_stays(online, tmp_path, combination, others):
    def address(kind):
        return closed(zip={"type": kind})

    project = Project(online, tmp_path, {"a.json": closed(address={combination: [*others, address("string")]})})
    project.write({"a.json": closed(address=address("string"))})
    refusal = project.refusal("push")
    assert "address.zip" not in refusal.stdout
    project.accept(entries(refusal))
    project.must(*STEPS[2])

    project.write({"a.json": closed(address=address("integer"))})
    for step in (STEPS[0], STEPS[2]):
        assert "address.zip" in project.refusal(*step).stdout


def test_the_entry_of_a_deleted_json_file_does_not_serve_another_of_its_name(online, tmp_path):
    project = Project(online, tmp_path, {f"{name}/schema.json": closed(id={"type": "string"}) | {"title": name} for name in ("vans", "fares")})
    project.write({"vans/schema.json": closed(id={"type": "integer"}) | {"title": "vans"}})
    project.accept(entries(project.refusal("push")))
    project.merge()

    (tmp_path / "vans/schema.json").unlink()
    project.write({"fares/schema.json": closed(id={"type": "integer"}) | {"title": "fares"}})
    for step in (STEPS[0], STEPS[2]):
        assert [entry.split('"')[1] for entry in entries(project.refusal(*step))] == ["fares/schema.json"]


def test_a_new_wrapper_is_not_taken_for_a_removed_one(online, tmp_path):
    kept = "message Trip {} message Fare {} message Stop {}"
    project = Project(online, tmp_path, {"a.proto": proto(kept, "message FareReport { int64 time = 1; Fare report = 2; }")})
    project.write({"a.proto": proto(kept)})
    project.accept(entries(project.refusal("push")))

    project.write({"a.proto": proto(kept, "message Depot {} message StopReport { int64 time = 1; Stop report = 2; }")})
    project.merge()


def test_an_entry_follows_its_file_into_another_folder(online, tmp_path):
    project = Project(online, tmp_path, {"a.avsc": record("Trip", metres="int")}, 'level = "FULL_TRANSITIVE"')
    project.write({"a.avsc": record("Trip", metres="string")})
    project.accept(entries(project.refusal("push")))
    project.merge()

    (tmp_path / "a.avsc").unlink()
    project.write({"trips/a.avsc": record("Trip", metres="string") | {"doc": "Moved"}})
    project.must(*STEPS[0])
    project.merge()


def test_an_entry_serves_the_importers_of_idl_and_no_unrelated_file(online, tmp_path):
    def files(kind):
        return {"money.avdl": f"protocol M {{ record Money {{ {kind} cents; }} }}",
                "bill.avdl": 'protocol B { import idl "money.avdl"; record Bill { Money total; } }'}

    def copy(kind):
        return {"other/tip.avsc": record("Tip", total=record("Money", cents=kind))}

    project = Project(online, tmp_path, files("long") | copy("long"))
    project.write(files("string"))
    [entry] = entries(project.refusal(*STEPS[0]))
    project.accept([entry])
    project.merge()

    project.write(copy("string"))
    assert entries(project.refusal("push")) == [entry.replace("money.avdl", "other/tip.avsc")]


def test_more_losses_than_a_rule_lists_are_all_shown_and_approved(online, tmp_path):
    def meter(narrowed):
        return {"meter.proto": protobuf_file("Meter", None, {f"f{n:03}": "int32" if n < narrowed else "int64" for n in range(31)}, "")}

    project = Project(online, tmp_path, meter(0))
    project.write(meter(30))
    refusal = project.refusal("push")
    assert refusal.stdout.count("changes from int64 to int32") == 30
    project.accept(entries(refusal))
    project.must("push", "--dry-run")

    project.write(meter(31))
    assert "f030" in project.refusal("push").stdout


def test_a_revert_shows_the_break_that_its_entry_forces(online, tmp_path):
    project = Project(online, tmp_path, {"a.avsc": record("Trip", metres="int")})
    project.write({"a.avsc": record("Trip", metres="long")})
    project.merge()

    project.write({"a.avsc": record("Trip", metres="int")})
    refusal = project.refusal("push")
    assert "Trip.metres changes from long to int" in refusal.stdout
    project.accept(entries(refusal))
    project.merge()


def test_the_importers_of_a_reverted_file_need_no_entry(online, tmp_path):
    first = {"a.avsc": record("Stop", id="int"), "b.avsc": record("Trip", stop="Stop")}
    project = Project(online, tmp_path, first)
    project.write({"a.avsc": record("Stop", id="int") | {"doc": "A stop"}})
    project.merge()

    project.write(first)
    [entry] = entries(project.refusal("push"))
    project.accept([entry])
    assert "changes: 2" in project.merge().stdout


def test_a_renamed_constant_is_one_harm_although_its_enum_has_once_moved(online, tmp_path):
    region = "enum Region { EU = 0; ASIA = 1; }"
    project = Project(online, tmp_path, {"a.proto": proto("message Packet {", region, "Region region = 1; }")})
    moved = proto("message Packet { Region region = 1; }", region)
    project.write({"a.proto": moved})
    project.merge()

    project.write({"a.proto": moved.replace("ASIA", "ASIA_1")})
    project.accept(entries(project.refusal(*STEPS[1])))
    project.merge()


@pytest.mark.parametrize("moment", ["force=true", "/validate"])
def test_a_version_is_forced_only_on_top_of_the_compared_one(online, stub, tmp_path, moment):
    project = Project(online, tmp_path, {"a.avsc": record("Trip", metres="int", seats="int")})
    project.write({"a.avsc": record("Trip", metres="string", seats="int")})
    project.accept(entries(project.refusal("push")))

    def answer(request):
        if moment in request.path:
            Registry(online.url).do("POST", "/subjects/Trip/versions", {"schema": json.dumps(record("Trip", metres="int", seats="long"))})
        return forward(online.url, request)

    assert online("push", "--url", stub(answer).url).returncode != 0
    assert online("versions", "Trip").stdout == "1\n2\n"
    assert "Trip.seats" in project.refusal("push").stdout


def test_each_command_shows_a_break_and_a_loss_once_and_so_does_forcing(online, tmp_path):
    project = Project(online, tmp_path, {"a.avsc": record("Ticket", price=decimal(2), seat="int")})
    project.write({"a.avsc": record("Ticket", price=decimal(3), seat="string")})

    Registry(online.url).refuse("Ticket", tmp_path / "a.avsc")
    commands = [*STEPS, ("check", "a.avsc", "--subject", "Ticket"), ("lint", "a.avsc", "--subject", "Ticket"), ("validate", "Ticket", "a.avsc"),
                ("register", "Ticket", "a.avsc"), ("why", "Ticket"), ("register", "Ticket", "a.avsc", "--force"),
                ("audit", "--subject", "Ticket", "--json")]
    for command in commands:
        done = online(*command)
        text = done.stdout + done.stderr
        assert [text.count(f"The type of Ticket.{field} changes") for field in ("price", "seat")] == [1, 1], (command, text)


@pytest.mark.parametrize("subject", ["fares-value", ":.eu:fares and 'fees'"])
@pytest.mark.parametrize("kind", ["AVRO", "PROTOBUF", "JSON"])
def test_the_commands_of_why_unblock_a_producer_without_a_file(online, tmp_path, kind, subject):
    extension = {"AVRO": "avsc", "PROTOBUF": "proto", "JSON": "json"}[kind]
    print_file, plain, harmful = FORMATS[extension]
    registry = Registry(online.url)
    inner = subject.split("fares")[0] + "inner"

    def send(target, name, imported, field):
        text = print_file(name, imported, {"f001": field}, "")
        references = [{"name": "depot.Zone" if kind == "AVRO" else f"Zone.{extension}", "subject": "inner", "version": 1}] if imported else []
        body = {"schemaType": kind, "schema": text if kind == "PROTOBUF" else json.dumps(text), "references": references}
        return registry.ask("POST", f"/subjects/{target.replace(' ', '%20')}/versions?normalize=true", body)

    assert online("rules", "add", "--preset", "evolution-lint").returncode == 0
    assert [send(inner, "Zone", None, plain)[0], send(subject, "Fare", "Zone", plain)[0]] == [200, 200]
    status, refusal = send(subject, "Fare", "Zone", harmful[2])
    assert status == 422 and "skips the compatibility check" in refusal["message"]

    why = online("why", subject, "--url", online.url).stdout
    assert "evolution-lint" in why and "f001" in why
    (tmp_path / "registrar").symlink_to(Path(binary()).resolve())
    for command in re.findall(r"run: (.*)", why):
        subprocess.run(command, shell=True, cwd=tmp_path, env={"PATH": f"{tmp_path}:{os.defpath}", "HOME": str(tmp_path)}, check=True)

    status, registered = send(subject, "Fare", "Zone", harmful[2])
    assert (status, registered["version"]) == (200, 2)
    assert send(subject, "Fare", "Zone", harmful[3])[0] == 422


def test_a_text_that_another_rule_refuses_too_is_not_kept(online):
    online("rules", "add", "--preset", "evolution-lint")
    online("rules", "add", "no-secrets", "--type", "Regex", "--config", '{"pattern": "token-[0-9]+"}')
    for schema, status in ((record("Fare", price=decimal(2)), 200), (record("Fare", price=decimal(3)) | {"doc": "token-77"}, 422)):
        assert Registry(online.url).ask("POST", "/subjects/fares/versions", {"schema": json.dumps(schema)})[0] == status

    why = online("why", "fares", "--json").stdout
    assert "42261" in why and "token-77" not in why
