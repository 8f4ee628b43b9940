"""Single cases of negated terms, of comparing versions, folders and registries, of the impact of a level, and of usage."""
import json

import pytest

from support.registry import Registry, quoted, record, reference, until

ENCRYPT = {"domainRules": [{"name": "pii", "kind": "TRANSFORM", "type": "ENCRYPT", "mode": "WRITEREAD", "tags": ["PII"], "onFailure": "ERROR,NONE",
                            "params": {"encrypt.kek.name": "shop", "encrypt.kms.type": "local-kms", "encrypt.kms.key.id": "shop"}}]}


def user(*fields, name="User"):
    """Returns a record of strings. A field whose name ends with `!` has the tag PII."""
    tags = {"confluent:tags": ["PII"]}
    return {"type": "record", "name": name, "fields": [{"name": one.rstrip("!"), "type": "string"} | (tags if "!" in one else {}) for one in fields]}


def owned(owner):
    return {"properties": {"owner": owner}}


def out(done):
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_a_negation_applies_to_what_the_other_terms_select(online):
    registry = Registry(online.url)
    registry.register("tagged", user("email!", "consent"), metadata=owned("blue"))
    registry.register("other-tagged", user("email", "phone!"))
    registry.register("untagged", user("email_verified", "id", name="Login"), metadata=owned("red"))
    for terms, expected in {
        "field:email -tag:PII": "other-tagged", "-tag:PII": "untagged", "-owner:*": "other-tagged", "-owner:blue -subject:other*": "untagged",
        "email -tag:PII": "other-tagged untagged", "tag:PII -field:email": "other-tagged", "field:email* -field:email_verified": "other-tagged tagged",
        "field:email -field:consent": "other-tagged", "record:User -field:consent": "other-tagged", "field:email* -record:User": "untagged",
        "email -verified": "other-tagged tagged", "field:email -other": "tagged", "-email_verified -red": "other-tagged tagged",
    }.items():
        assert [row["subject"] for row in json.loads(out(online("search", *terms.split(), "-ojson")))] == expected.split(), terms
        assert [row["subject"] for row in registry.get(f"/search?q={quoted(terms)}")] == expected.split(), terms


@pytest.mark.parametrize(("word", "advice"), [("NOT", "as in -tag:PII"), ("OR", "once for each"), ("AND", "leave it out")])
def test_an_operator_is_refused_with_advice(online, word, advice):
    Registry(online.url).register("users", user("email"))
    for command in (["search"], ["subjects", "--where"], ["pull", "--where"], ["audit", "--where"]):
        done = online(*command, "field:email", word, "tag:PII")
        assert done.returncode == 2 and advice in done.stderr, done.stderr
    status, answer = Registry(online.url).ask("GET", f"/search?q=field:email%20{word}%20tag:PII")
    assert status == 400 and advice in answer["message"]


def test_where_judges_the_latest_version_or_else_the_highest(online):
    registry = Registry(online.url)
    for subject in ("rolled-back", "disabled"):
        registry.register(subject, user("id"), metadata=owned("old"))
        registry.register(subject, user("id"), metadata=owned("new"))
    registry.do("DELETE", "/subjects/rolled-back/versions/2")
    for version in (1, 2):
        registry.do("POST", f"/subjects/disabled/versions/{version}/disable", {})
    assert out(online("subjects", "--where", "owner:old")) == "rolled-back\n"
    assert out(online("subjects", "--where", "owner:new")) == "disabled\n"
    assert online("pull", "--where", "owner:new").returncode == 4


def test_two_versions_differ_in_rules_tags_and_metadata(online):
    registry = Registry(online.url)
    registry.register(":.prod:users", user("ssn", "id"), metadata=owned("blue"))
    registry.register(":.staging:users", user("ssn!", "id"), ruleSet=ENCRYPT, metadata=owned("red") | {"tags": {"User.id": ["KEY"]}})
    done = online("diff", ":.prod:users", ":.staging:users", "--exit-code")
    assert done.returncode == 3
    assert done.stdout.splitlines()[1:] == ["+ rule pii: type ENCRYPT, tags PII", "+ User.id (tags in the metadata): KEY", "~ metadata owner: blue -> red"]
    assert "User.ssn" in done.stdout.splitlines()[0] and "PII" in done.stdout.splitlines()[0]


@pytest.mark.parametrize(("language", "text"), [
    ("PROTOBUF", 'syntax = "proto3"; import "confluent/meta.proto"; message U { string ssn = 1 [(confluent.field_meta).tags = "TAG"]; }'),
    ("JSON", '{"type": "object", "properties": {"ssn": {"type": "string", "confluent:tags": ["TAG"]}}}'),
])
def test_an_inline_tag_is_a_difference(online, language, text):
    for tag in ("PII", "PUBLIC"):
        Registry(online.url).do("POST", "/subjects/u/versions", {"schemaType": language, "schema": text.replace("TAG", tag)})
    assert all(word in out(online("diff", "u@1", "u@2")) for word in ("ssn", "PII", "PUBLIC"))


def test_a_moved_file_is_compared_with_its_old_form(registrar, tmp_path):
    for path, kind in [("old/pallet.avsc", "int"), ("new/storage/pallet.avsc", "string")]:
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text(json.dumps(record("Pallet", kind)))
    expected = ["storage/pallet.avsc", "~ (file): pallet.avsc -> storage/pallet.avsc", "~ Pallet.f0 (type): int -> string"]
    assert out(registrar("diff", "old", "new")).splitlines() == expected


def test_profiles_name_other_registries(serve, online, tmp_path):
    here, there = Registry(online.url), Registry(serve().url)
    profiles = tmp_path / ".config/registrar/profiles.toml"
    profiles.parent.mkdir(parents=True)
    profiles.touch(0o600)
    profiles.write_text(f'[here]\nurl = "{here.url}"\n[there]\nurl = "{there.url}"\n')
    there.register("same", record("Same", "int"))
    for registry, kind in [(here, "int"), (there, "long")]:
        registry.register("same", record("Same", "long"))
        registry.register("money", record("Money", kind))
        registry.register("bill", record("Bill", "Money"), references=[reference("Money", "money")])
        registry.register(":.eu:tax", record("Tax", kind))

    def subjects(*words):
        return sorted({row["subject"] for row in json.loads(out(online("diff", *words, "--json")))})

    assert subjects("profile:here", "profile:there") == [":.eu:tax", "bill", "money"]
    assert subjects(":.:", "profile:there") == ["bill", "money"]
    assert subjects(":.:", "profile:there", "--subject", "b*") == ["bill"]
    assert subjects(":.eu:", "profile:there:.eu:") == ["tax"]
    assert out(online("diff", "money@1", "profile:there:money")) == "~ Money.f0 (type): int -> long\n"
    assert online("diff", "profile:there", "profile:there", "--exit-code").returncode == 0
    assert [online("diff", *sides).returncode for sides in [(":.:", "profile:missing"), (":.:", "money@1"), (":.typo:", ":.tipo:")]] == [2, 2, 4]


def test_an_inherited_level_takes_one_line(online):
    registry = Registry(online.url)
    registry.do("PUT", "/config/:.staging:", {"compatibility": "NONE"})
    for subject in (":.staging:a", ":.staging:b", ":.prod:a", ":.prod:b"):
        registry.register(subject, record("A"))
    assert out(online("diff", ":.staging:", ":.prod:")) == "~ (level) (inherited): NONE -> BACKWARD, for 2 subjects\n"


def test_a_pulled_subject_is_promoted_with_its_owner_and_its_older_import(online, tmp_path):
    registry = Registry(online.url)
    audit = 'syntax = "proto3"; package common; message Audit { string actor = 1; %s }'
    for context, fields in [(":.staging:", [""]), (":.prod:", ["", "string reason = 2;"])]:
        for field in fields:
            registry.do("POST", f"/subjects/{context}audit.proto/versions", {"schemaType": "PROTOBUF", "schema": audit % field})
    order = 'syntax = "proto3"; import "audit.proto"; message Order { common.Audit audit = 1; }'
    body = {"schemaType": "PROTOBUF", "schema": order, "references": [reference("audit.proto", "audit.proto")], "metadata": owned("blue")}
    registry.do("POST", "/subjects/:.staging:orders-value/versions", body)

    (tmp_path / "registrar.toml").write_text('context = ".staging"\n[environments.production]\ncontext = ".prod"\n')
    assert online("pull", "orders-value").stderr == ""
    out(online("push", "--env", "production", "orders-value.proto", "--allow-older"))
    assert out(online("diff", ":.staging:", ":.prod:", "--subject", "orders-value", "--exit-code")) == ""
    assert registry.get("/subjects/:.prod:audit.proto/versions") == [1, 2]


def test_a_global_level_reaches_only_what_inherits_it_and_counts_disabled_versions(online):
    registry = Registry(online.url)
    registry.do("PUT", "/config/:.own:", {"compatibility": "BACKWARD"})
    for subject in ("plain", ":.team:inherits", ":.own:stays"):
        registry.register(subject, record("A", "int"))
        registry.register(subject, record("A"))
    registry.do("POST", "/subjects/plain/versions/1/disable", {})
    for schema in (record("A"), record("A") | {"doc": "The latest is disabled."}):
        registry.register("all-disabled", schema)
    for version in (1, 2):
        registry.do("POST", f"/subjects/all-disabled/versions/{version}/disable", {})

    def violating(scope, level):
        return json.loads(out(online("config", scope, "--level", level, "--dry-run", "--json")))["violating"]

    assert violating(":.__GLOBAL:", "full_transitive") == [":.team:inherits", "plain"]
    assert violating(":.__GLOBAL:", "full") == violating("plain", "backward_transitive") == []
    assert violating(":.own:stays", "full") == [":.own:stays"]
    assert registry.ask("GET", "/config/:.own:stays")[0] == 404
    for flags in (["--dry-run"], []):
        assert "misses 1 scope with its own configuration: :.own:" in online("config", ":.__GLOBAL:", "--level", "full", *flags).stderr
    assert online("config", "--dry-run").returncode == online("config", "--set", "normalize=true", "--dry-run").returncode == 2


def test_a_key_is_explained_by_its_name(serve, registrar, tmp_path):
    key = out(registrar("keys", "create", "--data", "data", "--principal", "admin", "--role", "administrator")).strip()
    url = serve("--data", tmp_path / "data").url
    registry = Registry(url, {"Authorization": f"Bearer {key}"})

    def explain(subject):
        words = ["auth", "explain", "--principal", "key:ci", "--action", "registerSchema", "--resource", subject, "--json"]
        return json.loads(out(registrar(*words, env={"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": key})))

    assert not explain("pay")["allowed"] and "No key has this name" in explain("pay")["reasons"][-1]
    first = registry.do("POST", "/x/keys", {"principal": "ci", "roles": ["developer=pay*"]})
    assert explain("pay")["allowed"] and not explain("risk")["allowed"]

    second = registry.do("POST", "/x/keys", {"principal": "ci", "roles": ["developer=risk*"], "expiresInSeconds": 1})
    until(lambda: not explain("risk")["allowed"])
    assert f"The key {second['id']} is not allowed. The key has expired." in explain("risk")["reasons"]
    assert explain("pay")["allowed"] and any(reason.startswith(f"The key {first['id']} is allowed.") for reason in explain("pay")["reasons"])


@pytest.mark.parametrize("contexts", [(":.staging:", ":.prod:"), (":.prod:", ":.staging:")])
def test_many_subjects_of_one_side_are_told_from_a_hidden_one(serve, registrar, tmp_path, contexts):
    admin, team = (out(registrar("keys", "create", "--data", "data", "--principal", name, *roles)).strip() for name, roles in (
        ("admin", ["--role", "administrator"]), ("team", ["--role", "viewer=:.staging:*", "--role", "viewer=:.prod:many-*"])))
    url = serve("--data", tmp_path / "data").url
    for subject in [":.staging:secret", ":.prod:secret", ":.prod:many-0", *(f":.staging:many-{number}" for number in range(120))]:
        Registry(url, {"X-API-Key": admin}).register(subject, record("Money"))

    for key, hidden in (admin, 0), (team, 1):
        done = registrar("diff", *contexts, env={"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": key})
        assert "many-119" in done.stdout and (done.stdout + done.stderr).count("read on only one side") == hidden


def test_what_a_key_may_not_read_is_not_called_missing_or_accepted(serve, registrar, tmp_path):
    admin, team = (out(registrar("keys", "create", "--data", "data", "--principal", name, "--role", role)).strip()
                   for name, role in (("admin", "administrator"), ("team", "developer=:.staging:orders-*")))
    url = serve("--data", tmp_path / "data").url
    for subject in (":.staging:orders-value", ":.prod:orders-value", ":.staging:money"):
        Registry(url, {"X-API-Key": admin}).register(subject, record("Money"))

    done = registrar("diff", ":.staging:", ":.prod:", env={"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": team})
    assert "read on only one side" in done.stdout + done.stderr and "only in" not in done.stdout

    order = {"schema": json.dumps(record("Order", "Money")), "references": [reference("Money", "money")]}
    assert Registry(url, {"X-API-Key": team}).ask("POST", "/subjects/:.staging:orders-new/versions", order)[0] == 422
    cause = registrar("why", ":.staging:orders-new", env={"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": admin}).stdout
    assert "viewer=:.staging:money" in cause and "accepts this schema now." not in cause


def test_only_encode_and_decode_count_as_usage(serve, registrar, tmp_path):
    url = serve(env={"REGISTRAR_USAGE": "true"}).url
    registry = Registry(url)
    for name in ("Order", "Probe"):
        (tmp_path / f"{name}.avsc").write_text(json.dumps(record(name, "int")))
    for line in ["register Order Order.avsc", "register Probe Probe.avsc", "lookup Order Order.avsc", "pull Order --to copy", "get Order", "get --id 1",
                 "diff Order.avsc --subject Order", "diff Order@1 id:1", "inspect Order@1", "locate --id 1", "config --level full_transitive"]:
        out(registrar(*line.split(), "--url", url))
    out(registrar("encode", "--subject", "Probe", "--url", url, input='{"f0": 1}'))

    def users(subject):
        return [one for version in registry.get(f"/x/usage?subject={subject}")["versions"] for one in version.get("users", [])]

    # Fetches are stored in their order, so an earlier one would be there by now.
    until(lambda: users("Probe"))
    assert users("Order") == []


def test_a_check_of_many_files_counts_the_unchanged_ones(registrar, tmp_path):
    for folder, kind in [("old", "int"), ("new", "long")]:
        (tmp_path / folder).mkdir()
        for number in range(12):
            (tmp_path / folder / f"r{number}.avsc").write_text(json.dumps(record(f"R{number}", kind if number == 0 else "int")))
    brief = out(registrar("check", "new", "--against", "old"))
    assert "r0.avsc" in brief and "r1.avsc" not in brief and "11 unchanged" in brief
    assert "r1.avsc: unchanged" in out(registrar("check", "new", "--against", "old", "--verbose"))
