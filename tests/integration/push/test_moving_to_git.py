"""A team moves into Git and loses nothing, in whatever order people, producers and CI act."""
import json
import posixpath
import random
import re
import tarfile

import pytest

from support.registry import Registry, quoted
from support.schema_trees import closed, commit, record, said, write

JAVA_STRING = {"type": "string", "avro.java.string": "String"}
# The files that `pull` writes, imports first, and the file that each imports.
FILES = {"money.proto": "money-value", "orders-value.proto": "orders-value", "address.json": "address-value",
         "visits-value.json": "visits-value", "bills-value.avsc": "bills-value", "refunds-value.avsc": "refunds-value"}
IMPORTS = {"orders-value.proto": "money.proto", "visits-value.json": "address.json"}
LANGUAGES = {"proto": "PROTOBUF", "json": "JSON", "avsc": "AVRO"}
FIRST_TEXTS = {
    "money.proto": 'syntax = "proto3"; message Money { string unit = 2; int64 cents = 1; }',
    "orders-value.proto": 'syntax = "proto3"; import "money.proto"; message Order { Money sum = 1; }',
    "address.json": json.dumps(closed(town={"type": "string"})),
    "visits-value.json": json.dumps(closed(at={"$ref": "address.json"})),
    "bills-value.avsc": json.dumps(record("Bill", payer="string")),
    "refunds-value.avsc": json.dumps(record("Bill", payer="string")),
}


def seeds(sample, full):
    return [*range(sample), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(sample, full))]


def add_field(file, text, number):
    if file.endswith(".proto"):
        return text.replace("{", f"{{ string f{number} = {number};", 1)
    schema = json.loads(text)
    if file.endswith(".json"):
        schema["properties"][f"f{number}"] = {"type": "string"}
    else:
        schema["fields"].append({"name": f"f{number}", "type": "string", "default": ""})
    return json.dumps(schema)


def respell(file, text):
    """Returns the text that a producer's generated code has."""
    if file.endswith(".avsc"):
        schema = json.loads(text)
        return json.dumps(schema | {"fields": [field | {"type": JAVA_STRING} for field in schema["fields"]]})
    field = re.compile(r"[\w.]+ \w+ = \d+;")
    fields = field.findall(text)
    return field.sub(lambda _: fields.pop(), text)


def send(registry, texts, file, route):
    """Registers or looks up a file as a serializer does, its import first."""
    body = {"schemaType": LANGUAGES[file.rsplit(".")[-1]], "schema": texts[file]}
    if name := IMPORTS.get(file):
        body["references"] = [{"name": name, "subject": FILES[name], "version": send(registry, texts, name, route)}]
    return registry.do("POST", f"/subjects/{FILES[file]}{route}", body)["version"]


@pytest.mark.parametrize("seed", seeds(2, 40))
def test_any_order_of_edit_produce_pull_and_push_keeps_the_invariants(online, tmp_path, seed):
    chance = random.Random(seed)
    registry = Registry(online.url)

    def produce(texts, file):
        spelled = {name: respell(name, text) for name, text in texts.items()}
        send(registry, chance.choice([texts, spelled]), file, "/versions")

    def versions():
        return {file: registry.get(f"/subjects/{subject}/versions") for file, subject in FILES.items()}

    def on_disk():
        return {file: (tmp_path / file).read_text() for file in FILES}

    texts = dict(FIRST_TEXTS)
    for number, file in enumerate([*FILES, *chance.choices(list(FILES), k=4)], 10):
        texts[file] = add_field(file, texts[file], number)
        produce(texts, file)
    said(online("pull", "*"))
    said(online("init"))
    write(tmp_path, {"registrar.toml": "normalize = true\n" + (tmp_path / "registrar.toml").read_text()})
    for number, action in enumerate([*chance.choices(["edit", "produce", "pull", "push"], [4, 4, 1, 2], k=14), "push"], 100):
        file = chance.choice(list(FILES))
        if action == "edit":
            write(tmp_path, {file: add_field(file, on_disk()[file], number)})
        elif action == "produce":
            produce(on_disk(), file)
        elif action == "pull":
            said(online("pull", "*", "--replace"))
        else:
            before = versions()
            shown = {name for name, subject in FILES.items() if said(online("diff", f"subject:{subject}", name))}
            said(online("push"))
            assert {name for name, numbers in versions().items() if numbers != before[name]} == shown
            for name in FILES:
                send(registry, on_disk(), name, "?normalize=true")
            assert "changes: 0," in said(online("push"))
        assert set(registry.get("/subjects")) == set(FILES.values())


@pytest.mark.parametrize("seed", seeds(2, 20))
def test_check_and_push_agree_and_the_newest_file_is_the_latest_version(online, tmp_path, seed):
    chance = random.Random(seed)
    level = ["BACKWARD", "FULL_TRANSITIVE"][seed % 2]
    inline = chance.choice(["true", "false"])
    files = {(1, 0): record("Click", page="int", user="User") | {"doc": "first"}}
    commit(tmp_path, {"click/1.0.avsc": files[1, 0], "user.avsc": record("User"),
                      "registrar.toml": f'roots = ["."]\nlevel = "{level}"\ninline = {inline}\n[[subjects]]\nfiles = "click"\nversions = true'})
    said(online("push"))
    for step in range(6, 16):
        newest = max(files)
        number = chance.choice([(newest[0], step), (newest[0] + 1, step), (1, step), chance.choice(list(files))])
        name = "click/{}.{}.avsc".format(*number)
        schema = record("Click", page=chance.choice(["int", "string"]), user="User") | {"doc": f"step {step}"}
        if number > newest and chance.random() < 0.3:
            schema = chance.choice([old for old in files.values() if old != files[newest]] or [schema])
        if chance.random() < 0.3:
            write(tmp_path, {"user.avsc": add_field("user.avsc", (tmp_path / "user.avsc").read_text(), step)})
        is_break = number[0] == newest[0] and schema["fields"] != files[newest]["fields"]
        status = 3 if number < newest or is_break else 0
        write(tmp_path, {name: schema})
        said(online("check", "--git=main", *chance.choice([[], [name]])), status)
        said(online("push", *chance.choice([[], ["--dry-run"], [name]])), status)
        if not status:
            files[number] = schema
        commit(tmp_path, {name: files.get(number), "step.txt": str(step)})
        said(online("push"))
        latest = Registry(online.url).get("/subjects/click/versions/latest")
        assert json.loads(latest["schema"])["doc"] == files[max(files)]["doc"]
        assert "changes: 0," in said(online("push"))


@pytest.mark.parametrize("name, rule, subjects", [
    ("click/%s.json", 'topic = "{stem}s"', ["clicks-value"]),
    ("click/%s/event.json", "", ["click/event"]),
    ("click-v%s.schema.json", 'subject = "{path}-v{major}"', ["click-v1", "click-v2"]),
])
def test_a_reference_leads_to_the_version_that_it_names(online, tmp_path, name, rule, subjects):
    write(tmp_path, {name % "1.0": closed(a={"type": "string"}), name % "2.0": closed(b={"type": "string"}),
                     "user.json": closed(old={"$ref": name % "1.0"}, new={"$ref": name % "2.0"}),
                     "registrar.toml": f'[[subjects]]\nfiles = "*"\nversions = true\n{rule}'})
    said(online("push"))
    assert Registry(online.url).get("/subjects") == [*subjects, "user.json"]
    for reference in Registry(online.url).get("/subjects/user.json/versions/1")["references"]:
        stored = Registry(online.url).get(f"/subjects/{quoted(reference['subject'])}/versions/{reference['version']}")
        assert json.loads(stored["schema"]) == json.loads((tmp_path / reference["name"]).read_text())


@pytest.mark.parametrize("seed", seeds(3, 30))
def test_json_schemas_may_reach_one_id_by_several_paths(online, tmp_path, seed):
    chance = random.Random(seed)
    draft = ["https://json-schema.org/draft/2020-12/schema", "https://json-schema.org/draft/2019-09/schema",
             "http://json-schema.org/draft-07/schema#"][seed % 3]
    files = []
    for number in range(6):
        folder = chance.choice(["common", "events", "events/old"])
        used = chance.sample(files, min(number, 2))
        schema = closed(**{f"p{index}": {"$ref": posixpath.relpath(file, folder)} for index, file in enumerate(used)})
        files.append(f"{folder}/{number}.json")
        write(tmp_path, {files[-1]: schema | {"$schema": draft, "$id": f"https://shop.invalid/{files[-1]}"}})
    write(tmp_path, {"registrar.toml": 'roots = ["."]'})
    said(online("check", "--validate"))
    said(online("push"))
    said(online("push", chance.choice(files)))
    said(online("register", "last-value", files[-1]))
    assert "changes: 0," in said(online("push"))


def test_pull_keeps_odd_subjects_and_adds_none_for_built_in_files(online):
    registry = Registry(online.url)
    dated = 'syntax = "proto3"; import "google/type/date.proto"; message Day { google.type.Date date = 1; }'
    for subject in ("days-value", "days-retry-value"):
        registry.do("POST", f"/subjects/{subject}/versions", {"schemaType": "PROTOBUF", "schema": dated})
    registry.register("a {b} [c]-key", "string")
    registry.register("sample-value", {}, schemaType="JSON")
    said(online("pull", "*"))
    said(online("init"))
    assert "changes: 0, unchanged: 4," in said(online("push"))


@pytest.mark.long
def test_all_of_envoy_goes_in(online, shared, tmp_path):
    with tarfile.open(shared / "bench/envoy.tar.xz") as archive:
        archive.extractall(tmp_path, filter="data")
    top = tmp_path / "envoy/new"
    (tmp_path / "envoy/deps").rename(top / "third_party")
    assert "left out" not in said(online("init", top))
    said(online("push", top))

    # The files under `include` are copies, which are pushed only if something imports them.
    files = {str(file.relative_to(top)).removeprefix("third_party/"): file for file in top.rglob("*.proto")}
    waiting, needed = [name for name, file in files.items() if "third_party" not in file.parts], set()
    while waiting:
        name = waiting.pop()
        if name in files and name not in needed:
            needed.add(name)
            waiting += re.findall(r'^import (?:public )?"(.*?)";', files[name].read_text(), re.M)
    assert len(needed) > 600 and set(online("subjects").stdout.split()) == needed
