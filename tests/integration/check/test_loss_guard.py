"""The guard against data loss can stay on: it outlives a long history, lets one intended loss pass, and never switches itself off."""
import json
import re

import pytest

from serve.stub import Response, forward
from support.registry import Registry

RULES = "/config/validation/rules"
ENCRYPT = '{name = "hide", kind = "TRANSFORM", mode = "WRITEREAD", type = "ENCRYPT", tags = ["PII"], params = {"encrypt.kek.name" = "k"}}'


def proto(fields):
    return {"schemaType": "PROTOBUF", "schema": f'syntax = "proto3"; message Toll {{ {fields} }}'}


def record(*fields, **members):
    return json.dumps({"type": "record", "name": "Tenant", "fields": [{"type": "string", "default": ""} | field for field in fields]} | members)


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text if isinstance(text, str) else json.dumps(text))


def test_versions_beyond_the_budget_are_named_and_refuse_nothing(serve):
    registry = Registry(serve(env={"REGISTRAR_MAX_CHECK_STEPS": "30000"}).url)
    notes = [f"string note{number} = {number + 2};" for number in range(60)]
    for count in range(60):
        registry.do("POST", "/subjects/tolls/versions", proto("int32 fee = 1;" + "".join(notes[:count])))
    registry.do("POST", RULES, {"preset": "evolution-lint"})

    assert "warnings" not in registry.do("POST", "/subjects/tolls/versions", proto("int32 fee = 1;" + "".join(notes)))
    [warning] = registry.do("POST", "/subjects/tolls/versions", proto("int64 fee = 1;" + "".join(notes)))["warnings"]
    assert re.search(r"version \d+ and those before it are not compared.*REGISTRAR_MAX_CHECK_STEPS", warning)
    status, refusal = registry.ask("POST", "/subjects/tolls/versions", proto("uint32 fee = 1;" + "".join(notes)))
    assert status == 422 and "Toll.fee" in refusal["message"]


def test_only_a_caller_who_may_force_gets_a_loss_past_the_preset_and_leaves_a_trace(serve, registrar, tmp_path):
    keys = {role: registrar("keys", "create", "--data", "data", "--principal", role, "--role", role).stdout.strip()
            for role in ("administrator", "developer")}
    url = serve("--data", tmp_path / "data").url

    def run(*words, role="administrator"):
        return registrar(*words, env={"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": keys[role]})

    write(tmp_path, {f"{kind}.proto": proto(f"{kind} fee = 1;")["schema"] for kind in ("int64", "int32", "bool")})
    run("rules", "add", "--preset", "evolution-lint")
    run("register", "tolls", "int64.proto")
    refused = run("register", "tolls", "int32.proto")
    assert refused.returncode != 0 and "--accept" in refused.stderr and "]" not in refused.stderr
    assert run("register", "tolls", "int32.proto", "--force", role="developer").returncode != 0

    importer = 'syntax = "proto3"; import "lane.proto"; message Toll { int32 fee = 1; Lane lane = 2; }'
    write(tmp_path, {"lane.proto": 'syntax = "proto3"; message Lane {}', "importer.proto": importer})
    assert run("register", "tolls", "importer.proto", "--force", role="developer").returncode != 0
    assert run("subjects").stdout == "tolls\n", "no import is left behind"
    assert run("register", "trips", "importer.proto", "--force", role="developer").returncode == 0, "a harmless version is not forced"

    assert run("register", "tolls", "int32.proto", "--force").returncode == 0
    assert run("audit", "--subject", "tolls", "--json").stdout.count("forced past the content rule evolution-lint") == 1

    for kind, config in (("Lint", '{"checks": ["data-loss"]}'), ("Regex", '{"pattern": "bool"}')):
        assert run("rules", "set", "strict", "--type", kind, "--config", config).returncode == 0
        refused = run("register", "tolls", "bool.proto", "--force")
        assert refused.returncode != 0 and "strict" in refused.stderr


def test_a_push_that_may_not_check_the_rules_of_a_subject_writes_nothing(online, stub, tmp_path):
    rule = 'rules.domainRules = [{name = "a", kind = "TRANSFORM", mode = "WRITEREAD", type = "ENCRYPT", tags = ["PII"]}]'
    write(tmp_path, {"a.proto": proto("int64 a = 1;")["schema"], "registrar.toml": rule})
    assert online("push").returncode == 0

    denied = Response({"error_code": 40301, "message": "No"}, 403)
    guarded = stub(lambda request: denied if request.path.startswith("/config") else forward(online.url, request))
    write(tmp_path, {"a.proto": proto("int64 a = 1; int64 b = 2;")["schema"]})
    assert online("push", "--url", guarded.url).returncode == 3
    assert online("versions", "a.proto").stdout == "1\n"


def test_setting_the_level_of_a_rule_changes_nothing_else(online):
    before = json.loads(online("rules", "add", "--preset", "evolution-lint", "--subject", "*-value", "--inactive", "--json").stdout)
    assert json.loads(online("rules", "set", "evolution-lint", "--level", "warn", "--json").stdout) == before | {"level": "WARN"}


@pytest.mark.parametrize("line", [
    'metadata.properties.app.major = "1"', 'metadata.properties.day = 2026-01-01', 'metadata.tags.Tenant.iban = ["PII"]',
    'metadata.tags."Tenant.iban" = "PII"', 'rules.domainRules = [{name = "a", kind = "CHANGE"}]',
    'rules.domainRules = [{name = "a", tag = ["PII"]}]', 'rules.domainRules = [{name = "a", params = {encrypt.kek.name = "k"}}]',
])
def test_bad_metadata_and_rules_are_refused_with_their_line_before_any_write(online, tmp_path, line):
    write(tmp_path, {"a.avsc": record(), "registrar.toml": f'[[subjects]]\nfiles = "a.avsc"\nmetadata.properties.team = "rent"\n{line}\n'})
    done = online("push")
    assert (done.returncode, online("subjects").stdout) == (2, "") and "registrar.toml: line 4: " in done.stderr, done


@pytest.mark.parametrize("value", ["1", "true", "1.5"])
def test_a_value_without_quotes_leaves_the_check_of_encryption_on(online, tmp_path, value):
    project = f'metadata.properties.major = {value}\nmetadata.tags."Tenant.iban" = ["PII"]\nrules.domainRules = [{ENCRYPT}]'
    write(tmp_path, {"a.avsc": record({"name": "iban"}), "registrar.toml": project})
    assert online("push").returncode == 0
    write(tmp_path, {"a.avsc": record({"name": "account", "aliases": ["iban"]})})
    done = online("push")
    assert done.returncode == 3 and "account" in done.stdout


def test_a_dry_run_that_fails_ends_the_push(online, registrar, stub, tmp_path):
    def answer(request):
        if "/validate" in request.path:
            return Response({"error_code": 400, "message": "broken"}, 400)
        return forward(online.url, request)

    write(tmp_path, {"a.avsc": record()})
    done = registrar("push", "--url", stub(answer).url)
    assert done.returncode != 0 and "broken" in done.stderr and online("subjects").stdout == ""


@pytest.mark.parametrize("neighbour", ["equipment.json", "details.json"])
def test_the_name_of_another_file_changes_no_finding(online, tmp_path, neighbour):
    def schema(path, **properties):
        return {path: {"$id": f"https://example.com/{path}", "type": "object", "additionalProperties": False, "properties": properties}}

    write(tmp_path, {"registrar.toml": f'[[subjects]]\nfiles = "rental.json"\nrules.domainRules = [{ENCRYPT}]'}
          | schema("rental.json", car={"$ref": "car/car.json"}, driver={"$ref": "driver/driver.json"})
          | schema("car/car.json", details={"$ref": neighbour}) | schema(f"car/{neighbour}", colour={"type": "string"})
          | schema("driver/driver.json", details={"$ref": "details.json"})
          | schema("driver/details.json", licence={"type": "string", "confluent:tags": ["PII"]}))
    assert online("push").returncode == 0
    write(tmp_path, schema("driver/details.json", licence={"type": "string"}))
    done = online("push")
    assert done.returncode == 3 and "$.driver.details.licence" in done.stdout


INLINE_RULE = {"confluent:rules": [{"name": "known", "expr": "this.iban != ''"}]}


@pytest.mark.parametrize(("extension", "text"), [
    ("avsc", record({"name": "FIELD"}, **INLINE_RULE)),
    ("json", json.dumps({"type": "object", "properties": {"FIELD": {"type": "string"}}} | INLINE_RULE)),
    ("proto", '''syntax = "proto3"; import "confluent/meta.proto"; message Tenant {
       option (confluent.message_meta) = {rules: [{name: "known", expr: "this.iban != ''"}]}; string FIELD = 1; }'''),
])
def test_a_rule_within_a_schema_is_named_once_its_field_is_gone(online, tmp_path, extension, text):
    old, new = f"old.{extension}", f"new.{extension}"
    write(tmp_path, {old: text.replace("FIELD", "iban"), new: text.replace("FIELD", "account")})
    assert "known reads this.iban" in online("check", new, "--against", old).stdout
    assert "known reads" not in online("check", old, "--against", new).stdout


@pytest.mark.parametrize("count", [2, 12])
@pytest.mark.parametrize("keyword", ["oneOf", "anyOf"])
def test_an_event_may_gain_a_property_of_another_event(online, tmp_path, keyword, count):
    def events(**last):
        branches = [{"reason": {"type": "string"}}] * (count - 1) + [{"order": {"type": "string"}} | last]
        return {keyword: [{"type": "object", "required": ["kind"], "properties": {"kind": {"const": kind}} | properties}
                          for kind, properties in enumerate(branches)]}

    date = {"type": "string", "format": "date"}
    write(tmp_path, {"old.json": events(), "harmless.json": events(reason=date), "harmful.json": events(order=date)})
    assert [online("lint", f"{name}.json", "--against", "old.json", "--lenient").returncode for name in ("harmless", "harmful")] == [0, 3]
