"""`push`, `pull` and `check` on the schemas of other projects."""
import json
import os
import random
import re
import shutil

import pytest

from serve.http_client import Http
from support.schema_trees import commit, git, protoc, said, write

BY_FILE = '[[subjects]]\nfiles = "*"\nsubject = "{stem}"'
# Avro's files define the same types many times, and some are invalid on purpose. The four under `include` are copies.
AVRO = """include = ["{real}/avro/idl/putOnClassPath"]
exclude = ["AnnotationOnTypeReference.avdl", "duplicateNameErrorParsing.avdl"]
[[subjects]]
files = "*.avsc"
subject = "{path}"
[[subjects]]
files = "schema*yntax*.avdl"
subject = "{path}"
[[subjects]]
files = "*"
subject = "{path}-{record}"
"""


def allow_any_letters(online):
    """One of Avro's files has Cyrillic names, which a registry refuses by default."""
    assert Http(online.url).put("/config", {"validateNewSchemas": False}).status == 200


def pushed(online, *words):
    done = online("push", *words, "--output=json")
    said(done)
    return json.loads(done.stdout)


@pytest.mark.parametrize("name, config, files", [
    ("opentelemetry", "", 11), ("googleapis", "", 85), ("datagen", BY_FILE, 38), ("schemastore", "", 58), ("avro", AVRO, 58),
], ids=lambda value: value if isinstance(value, str) and value.isalpha() else "")
def test_a_collection_is_pushed_by_one_command(online, shared, tmp_path, name, config, files):
    write(tmp_path, {"registrar.toml": config.replace("{real}", str(shared / "real"))})
    if name == "avro":
        allow_any_letters(online)
    plan = pushed(online, shared / "real" / name)["plan"]
    assert len({step["file"].split("#")[0] for step in plan if step["written"]}) == files
    assert pushed(online, shared / "real" / name)["changes"] == 0
    if protobuf := [step["subject"] for step in plan if step["file"].endswith(".proto")]:
        said(online("pull", *protobuf, "--to", "out"))
        assert len(list((tmp_path / "out").rglob("*.proto"))) == files
        protoc(tmp_path / "out", "-o", os.devnull)


def test_idl_gives_what_the_reader_of_avro_gives(online, shared):
    idl = shared / "real/avro/idl"
    allow_any_letters(online)
    outputs = {"schema_syntax_schema": "schema_syntax.avsc", "status_schema": "status.avsc"}
    compared = 0
    for source in sorted((idl / "input").glob("*.avdl")):
        output = idl / "output" / outputs.get(source.stem, source.stem + ".avpr")
        whole = json.loads(output.read_text(encoding="utf-8"))
        for name, expected in standing_alone({"protocol": "", "types": whole} if isinstance(whole, list) else whole):
            subject = f"s{compared}"
            done = online("register", subject, f"{source}#{name}" if name else source, "-I", idl / "putOnClassPath")
            if f"has no type {name}" in done.stderr and "import " in source.read_text(encoding="utf-8"):
                continue
            said(done)
            assert with_full_names(json.loads(online("get", subject).stdout), "") == expected, (source.name, name)
            compared += 1
    assert compared > 40


def with_full_names(schema, space):
    if isinstance(schema, list):
        return [with_full_names(branch, space) for branch in schema]
    if isinstance(schema, str):
        is_plain = schema in "null boolean int long float double bytes string".split() or "." in schema or not space
        return schema if is_plain else f"{space}.{schema}"
    schema = dict(schema)
    if "name" in schema:
        schema["name"] = with_full_names(schema["name"], schema.pop("namespace", space))
        space = schema["name"].rpartition(".")[0]
    if "fields" in schema:
        schema["fields"] = [{**field, "type": with_full_names(field["type"], space)} for field in schema["fields"]]
    return schema | {key: with_full_names(schema[key], space) for key in ("items", "values") if key in schema}


def standing_alone(output):
    """Yields each type of a protocol, with the other types defined where they are first used."""
    if "protocol" not in output:
        yield None, with_full_names(output, "")
        return
    types = {}

    def walk(schema, seen):
        if isinstance(schema, list):
            return [walk(branch, seen) for branch in schema]
        name = schema if isinstance(schema, str) else schema.get("name")
        if name in seen or (isinstance(schema, str) and name not in types):
            return name
        if name:
            seen.add(name)
            schema = types[name] if isinstance(schema, str) else types.setdefault(name, schema)
        inner = {key: walk(schema[key], seen) for key in ("items", "values") if key in schema}
        fields = {"fields": [{**field, "type": walk(field["type"], seen)} for field in schema["fields"]]} if "fields" in schema else {}
        return schema | inner | fields

    walk(with_full_names(output["types"], output.get("namespace", "")), set())
    yield from ((name, walk(name, set())) for name in list(types))


# Each is a pattern with its replacement. Whether it breaks a file is for the server to say.
EDITS = {
    ".proto": [(r"(?m)^  (?:string|bytes) (?=\w+ = \d+;)", "  double "), (r"(?m)^(  string \w+)(?= = \d+;)", r"\1_renamed"),
               (r"(?m)^(message \w+ \{)$", r"\1 bool added = 900;"), (r"(?m)^  u?int32 (?=\w+ = \d+;)", "  int64 ")],
    ".avro": [(r'"type": *"(?:int|long)"', '"type": "boolean"'), (r'"type": *"int"', '"type": "long"'),
              (r'"fields": *\[', '"fields": [{"name": "added", "type": "int"},'),
              (r'"fields": *\[', '"fields": [{"name": "added", "type": "int", "default": 0},')],
    ".json": [(r'"type": "string"(?=\s*\})', '"type": "null"'), (r'"description": "', '"description": "New: '),
              (r'"type": "integer"', '"type": "number"'), (r'"type": "object"', '"type": "object", "minProperties": 7')],
}


@pytest.mark.parametrize("name, pattern", [("opentelemetry", "*.proto"), ("datagen", "*.avro"), ("schemastore/schemas", "*.json")])
@pytest.mark.parametrize("seed, rounds", [(1, 12), pytest.param(2, 100, marks=pytest.mark.long)])
def test_check_agrees_with_the_server_on_edits_moves_and_renames(online, shared, tmp_path, name, pattern, seed, rounds):
    chance, repository = random.Random(seed), tmp_path / "repository"
    shutil.copytree(shared / "real" / name, repository, ignore=lambda folder, names: [
        one for one in names if os.path.getsize(os.path.join(folder, one)) > 40_000], copy_function=shutil.copyfile)
    commit(repository, {})
    files, verdicts = sorted(repository.rglob(pattern)), []
    while len(verdicts) < rounds:
        file, subject = chance.choice(files), f"s{len(verdicts)}"
        text, (edit, replacement) = file.read_text(encoding="utf-8"), chance.choice(EDITS[file.suffix])
        if not (found := list(re.finditer(edit, text))):
            continue
        said(online("register", subject, file))
        place = chance.choice(found)
        target = chance.choice([file, repository / "moved" / file.name, file.with_stem("renamed")])
        file.unlink()
        write(repository, {target: text[:place.start()] + place.expand(replacement) + text[place.end():]})
        checked = online("check", target, "--git", "main", "-I", repository)
        registered = online("register", subject, target, "-I", repository)
        assert (checked.returncode == 0) == (registered.returncode == 0), (file, target, edit, checked.stdout, registered.stderr)
        assert ": new" not in checked.stdout
        verdicts.append(checked.returncode)
        git(repository, "checkout", ".")
        git(repository, "clean", "-fd")
    assert set(verdicts) == {0, 3}
