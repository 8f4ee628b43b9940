"""After `pull` and `init`, a first push changes nothing, and an edit changes only its subjects and their importers."""
import json
import random
import re
from dataclasses import dataclass, field

import pytest

from support.registry import Registry, quoted, reference
from support.schema_trees import commit, said, write

EXTENSIONS = {"AVRO": ".avsc", "PROTOBUF": ".proto", "JSON": ".json"}
DRAFTS = ["http://json-schema.org/draft-07/schema#", "https://json-schema.org/draft/2020-12/schema"]
LEVELS = [None, None, "NONE", "BACKWARD_TRANSITIVE", "FORWARD_TRANSITIVE"]
PRODUCTION = ":.prod:"


@dataclass
class Schema:
    """A subject with one field for each version, and the version of each shared subject that it imports."""

    name: str
    language: str
    versions: int = 1
    imports: dict[str, int] = field(default_factory=dict)
    level: str | None = None

    @property
    def file(self):
        return self.name.removesuffix(EXTENSIONS[self.language]) + EXTENSIONS[self.language]

    @property
    def type_name(self):
        return re.sub(r"\W", "_", self.name)

    def reference_name(self, imported):
        """A `$ref` is relative, so the two files called status.json have one name."""
        return imported.removeprefix("customs/") if self.name.startswith("customs/") else imported

    def text(self, version, draft, has_ids):
        names = [f"{self.type_name}_{number}" for number in range(1, version + 1)]
        if self.language == "AVRO":
            fields = [{"name": f"i{index}", "type": name} for index, name in enumerate(self.imports)]
            fields += [{"name": name, "type": "string", "default": ""} for name in names]
            return json.dumps({"type": "record", "name": self.type_name, "fields": fields})
        if self.language == "PROTOBUF":
            fields = [re.sub(r"\W", "_", name) + f" i{number} = {number};" for number, name in enumerate(self.imports, 1)]
            fields += [f"string {name} = {number};" for number, name in enumerate(names, 10)]
            imports = "".join(f'import "{name}";' for name in self.imports)
            return f'syntax = "proto3"; {imports} message {self.type_name} {{ {" ".join(fields)} }}'
        properties = {f"i{index}": {"$ref": self.reference_name(name)} for index, name in enumerate(self.imports)}
        schema = {"$schema": draft, "description": names[-1], "type": "object", "properties": properties, "additionalProperties": False}
        return json.dumps(schema | ({"$id": f"https://shop.invalid/{self.file}"} if has_ids else {}))


def draw(chance):
    shared = [Schema(name, language, chance.randint(1, 3)) for name, language in
              [("Money", "AVRO"), ("shared/audit.proto", "PROTOBUF"), ("status.json", "JSON"), ("customs/status.json", "JSON")]]

    def importer(name, language, candidates):
        imported = [one for one in candidates if one.language == language and chance.random() < 0.8]
        versions = {one.name: chance.choice([one.versions, chance.randint(1, one.versions)]) for one in imported}
        return Schema(name, language, chance.randint(1, 2), versions, chance.choice(LEVELS))

    shared += [importer("Price", "AVRO", shared), importer("shared/trace.proto", "PROTOBUF", shared),
               importer("customs/declaration.json", "JSON", shared[3:])]
    candidates = [one for one in shared if one.name not in ("Price", "Money", "customs/status.json")]
    teams = [importer(f"{team}.{number}-value", language, [*candidates, chance.choice([shared[0], shared[4]])])
             for team in ("ours", "theirs") for number, language in enumerate([*EXTENSIONS, *chance.choices(list(EXTENSIONS), k=3)])]
    return {schema.name: schema for schema in shared + teams}


def fill(registry, context, schemas, chance):
    draft, has_ids = chance.choice(DRAFTS), chance.random() < 0.5
    for schema in schemas.values():
        references = [reference(schema.reference_name(name), name, version) for name, version in schema.imports.items()]
        if "customs/declaration.json" in schema.imports:
            # A registry finds an indirect import only by the name that it has in the outermost schema.
            prefix = "https://shop.invalid/" if has_ids else ""
            references += [reference(prefix + name, name, version) for name, version in schemas["customs/declaration.json"].imports.items()]
        owner = {"metadata": {"properties": {"owner": "a team"}}} if chance.random() < 0.5 else {}
        for version in range(1, schema.versions + 1):
            body = {"schemaType": schema.language, "schema": schema.text(version, draft, has_ids), "references": references}
            registry.do("POST", f"/subjects/{quoted(context + schema.name)}/versions", body | owner)
        if schema.level:
            registry.do("PUT", f"/config/{quoted(context + schema.name)}", {"compatibility": schema.level})


def latest_versions(registry):
    return {name: registry.get(f"/subjects/{quoted(name)}/versions/latest") for name in registry.get("/subjects?subjectPrefix=:*:")}


def levels(registry, subjects):
    return {name: registry.get(f"/config/{quoted(name)}?defaultToGlobal=true")["compatibilityLevel"] for name in subjects}


def changed(before, after):
    return {name for name in after if after[name]["version"] != before.get(name, {}).get("version")}


def targets(version):
    return {one["subject"] for one in version.get("references", [])}


def edited(schema, text):
    """Returns a file's text after a change that every level accepts."""
    if schema.language == "PROTOBUF":
        return text.replace("{", "{ string edited = 99;", 1)
    value = json.loads(text)
    if schema.language == "AVRO":
        return value | {"fields": [*value["fields"], {"name": "edited", "type": "string", "default": ""}]}
    return value | {"title": "edited"}


def broken(schema, text):
    """Returns a file's text after a change that only the level NONE accepts."""
    if schema.language == "PROTOBUF":
        return text.replace("string ", "double ")
    if schema.language == "AVRO":
        return json.loads(text) | {"name": "Renamed"}
    value = json.loads(text)
    return value | {"properties": {"other": {"type": "string"}}, "required": ["other"]}


@pytest.mark.parametrize("seed", [*range(6), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(6, 80))])
def test_a_registry_moves_into_git(online, tmp_path, seed):
    chance = random.Random(seed)
    registry = Registry(online.url)
    context = ["", ":.staging:"][seed % 2]
    pattern, flags = [("ours.*", []), ("*", ["--keep-references"]), ("ours.*", ["--keep-references"]), ("*", [])][seed // 2 % 4]
    schemas = draw(chance)
    fill(registry, context, schemas, chance)
    own = {name: schema for name, schema in schemas.items() if name.startswith(pattern[:-1])}
    original = latest_versions(registry)
    original_levels = levels(registry, original)

    # Each file has the schema that it stands for.
    pulled = online("pull", context + pattern, "--verbose", "--output=json", *flags)
    said(pulled)
    for file in json.loads(pulled.stdout):
        if file["source"] != "rules":
            name, version = file["source"].removeprefix(context).split("@")
            assert file["file"] == schemas[name].file
            assert f"{schemas[name].type_name}_{version}" in (tmp_path / file["file"]).read_text()
            assert name not in own or int(version) == schemas[name].versions
    said(online("init"))

    # The first push changes only the subjects that `pull` has named.
    announced = re.search(r"`push` will give (?:\d+ subjects \()?(.*?)\)? a new version", pulled.stderr)
    said(online("push"))
    adopted = latest_versions(registry)
    assert changed(original, adopted) == set(announced[1].split(", ") if announced else []), pulled.stderr
    assert all(schemas[name.removeprefix(context)].language != "AVRO" for name in changed(original, adopted))

    # `check --git` judges a break as the registry does.
    commit(tmp_path, {})
    schema = chance.choice([one for one in own.values() if one.name.startswith("ours.")])
    text = (tmp_path / schema.file).read_text()
    write(tmp_path, {schema.file: broken(schema, text)})
    for command in ["check", "--git=main"], ["push", "--dry-run"]:
        said(online(*command), 0 if schema.level == "NONE" else 3)
    write(tmp_path, {schema.file: text})

    # An edit changes its subject and the importers that refer to its file, and says if a reference ends. An Avro file
    # with its types inside keeps its references.
    schema = chance.choice(list(own.values()))
    write(tmp_path, {schema.file: edited(schema, (tmp_path / schema.file).read_text())})
    pushed = said(online("push", "--verbose"))
    after_edit = latest_versions(registry)
    inline = re.findall(r"the (?:Avro types|documents) that (?:\d+ subjects \()?(.*?)\)? referred to", pulled.stderr)
    whole_files = {name for names in inline for name in names.split(", ")}
    if not flags:
        whole_files |= {context + name for name, one in own.items() if one.language == "AVRO"}
    expected = {schema.name}
    for name in own:
        if context + name not in whole_files and expected & targets(adopted[context + name]):
            expected.add(name)
    assert changed(adopted, after_edit) == {context + name for name in expected}
    for name in changed(adopted, after_edit):
        if name in whole_files and schemas[name.removeprefix(context)].language == "JSON":
            assert f"{name} loses its reference" in pushed or not targets(adopted[name])
        else:
            assert targets(after_edit[name]) >= targets(original[name])
        assert after_edit[name].get("metadata", {}).get("properties", {}).get("owner") == original[name].get("metadata", {}).get("properties", {}).get("owner")
    assert levels(registry, original) == original_levels

    # A promotion reaches its context, and leaves that context's level in force.
    registry.do("PUT", f"/config/{PRODUCTION}", {"compatibility": "FULL_TRANSITIVE"})
    write(tmp_path, {"registrar.toml": (tmp_path / "registrar.toml").read_text() + '[environments.production]\ncontext = "prod"\n'})
    said(online("push", "--env", "production"))
    promoted = changed(after_edit, latest_versions(registry))
    assert {PRODUCTION + name for name in own} <= promoted
    assert all(name.startswith(PRODUCTION) and (pattern == "*" or "theirs" not in name) for name in promoted)
    assert set(levels(registry, promoted).values()) == {"FULL_TRANSITIVE"}
