"""Owners, notes and usage reach the projects, copies and keys that may see them, and no others."""
import json

import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient

from support.registry import Registry, reference, until
from support.schema_trees import record, said, write

STREET = {"name": "street", "type": "string", "confluent:tags": ["PII"]}
ENTRY = '[[subjects]]\nfiles = "order.avsc"\nsubject = "orders"\n'


@pytest.fixture
def keyed(serve, registrar, tmp_path):
    """A registry with usage. `keyed(NAME, ROLE…)` makes a key, and returns a runner of commands with its `registry`."""
    admin = registrar("keys", "create", "--data", tmp_path / "data", "--principal", "root", "--role", "administrator").stdout.strip()
    url = serve("--data", tmp_path / "data", env={"REGISTRAR_USAGE": "true"}).url

    def make(name, *roles):
        key = Registry(url, {"Authorization": f"Bearer {admin}"}).do("POST", "/x/keys", {"principal": name, "roles": roles})["key"]

        def run(*words):
            return registrar(*words, env={"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": key})

        run.registry = Registry(url, {"Authorization": f"Bearer {key}"})
        return run

    return make


def test_a_project_sets_its_owner_without_a_new_version(online, tmp_path):
    registry = Registry(online.url)
    said(online("rules", "add", "--preset", "owned"))
    write(tmp_path, {"order.avsc": record("Order", id="int"), "registrar.toml": 'owner = "shop"\n' + ENTRY})
    assert "set the owner shop" in said(online("push", "--dry-run"))
    said(online("push"))

    write(tmp_path, {"registrar.toml": 'owner = "shop"\n' + ENTRY + 'owner = "store"\n'})
    said(online("push"))
    assert "changes: 0" in said(online("push"))
    summary = registry.get("/subjects/orders")
    assert (summary["owners"], summary["versions"]) == (["store"], [1])
    assert "store" in registry.page("subject?subject=orders")


def test_a_project_sets_no_owner_on_an_alias(online, tmp_path):
    registry = Registry(online.url)
    registry.register("carts", record("Order", id="int"))
    registry.do("PUT", "/config/orders", {"alias": "carts"})
    write(tmp_path, {"order.avsc": record("Order", id="int"), "registrar.toml": 'owner = "shop"\n' + ENTRY})
    assert "the owner shop would have no effect" in said(online("push"), 3)
    assert "owner" not in registry.get("/config/orders?stored=true")


def test_confluents_client_reads_and_keeps_an_owner_and_a_note(online):
    registry, client = Registry(online.url), SchemaRegistryClient({"url": online.url})
    registry.register("orders", record("Order"))
    said(online("config", "orders", "--owner", "shop", "--level", "FULL"))
    said(online("state", "orders@1", "--set", "deprecated", "--note", "Use carts"))
    assert client.get_latest_version("orders").version == 1

    config = client.get_config("orders")
    assert config.compatibility_level.value == "FULL"
    client.set_config("orders", config)
    assert registry.get("/config/orders")["owner"] == "shop"


@pytest.mark.parametrize("request_line", [("PUT", "/config/orders", {"owner": "shop"}), ("POST", "/subjects/orders/versions/1/deprecate", {"note": "Use carts"})], ids=["owner", "note"])
def test_a_bundle_with_an_owner_or_a_note_has_the_version_that_earlier_releases_refuse(online, tmp_path, request_line):
    def version_of_bundle(name):
        said(online("export", "--bundle", name))
        return json.loads((tmp_path / name).read_text().splitlines()[0])["version"]

    registry = Registry(online.url)
    registry.register("orders", record("Order"))
    assert version_of_bundle("before") < 3
    registry.do(*request_line)
    assert version_of_bundle("after") == 3


def test_a_backup_has_owners_and_notes(serve, registrar, tmp_path):
    with serve("--data", tmp_path / "data") as server:
        source = Registry(server.url)
        source.register("orders", record("Order"))
        source.do("PUT", "/config", {"owner": "shop"})
        source.do("POST", "/subjects/orders/versions/1/deprecate", {"note": "Use carts"})
    said(registrar("backup", "--data", "data", "copy"))
    copy = Registry(serve("--data", tmp_path / "copy").url)
    assert (copy.get("/subjects/orders")["owners"], copy.get("/subjects/orders/versions/1/state")["note"]) == (["shop"], "Use carts")


def test_diff_and_pull_show_a_configured_owner(online, tmp_path):
    registry = Registry(online.url)
    for subject, owner in ("orders", "shop"), (":.staging:orders", "store"):
        registry.register(subject, record("Order"))
        registry.do("PUT", f"/config/{subject}", {"owner": owner})
    [line] = [line for line in said(online("diff", ":.staging:", ":.:", "--exit-code"), 3).splitlines() if "(owner)" in line]
    assert line.index("store") < line.index("shop")

    assert "the owner of orders is in the registry's configuration" in said(online("pull", "ord*"))
    project = tmp_path / "registrar.toml"
    project.write_text('owner = "earlier"\n' + project.read_text())
    assert "the registry has the owner shop for orders, which `push` would replace" in said(online("pull", "ord*"))


@pytest.mark.parametrize("form", ["bundle", "folder"])
def test_a_copy_has_owners_and_notes(online, serve, registrar, form):
    source, copy = Registry(online.url), Registry(serve().url)
    source.register("orders", record("Order"))
    source.do("PUT", "/config/orders", {"owner": "shop"})
    source.do("POST", "/subjects/orders/versions/1/deprecate", {"note": "Use carts"})
    said(online("export", f"--{form}", "all"))
    said(registrar("import", f"--from-{form}", "all", "--url", copy.url))
    assert (copy.get("/config/orders")["owner"], copy.get("/subjects/orders/versions/1/state")["note"]) == ("shop", "Use carts")


def test_an_exporter_follows_a_changed_note(serve):
    copy = Registry(serve().url)
    source = Registry(serve(env={"REGISTRAR_EXPORTER_DESTINATIONS": copy.url}).url)
    source.register("orders", record("Order"))
    source.export(copy.url)
    for note in "Use carts", "Use baskets", None:
        source.do("POST", "/subjects/orders/versions/1/deprecate", {"note": note})
        source.settle()
        assert copy.get("/subjects/orders/versions/1/state").get("note") == note


def test_a_selection_covers_indirect_imports_and_says_what_it_cannot_judge(keyed):
    admin, team = keyed("admin", "administrator"), keyed("team", "viewer=team-*")
    admin.registry.register("address", {"type": "record", "name": "Address", "fields": [STREET]})
    admin.registry.register("team-person", record("Person", home="Address"), references=[reference("Address", "address")])
    admin.registry.register("team-visit", record("Visit", by="Person"), references=[reference("Person", "team-person")])
    admin.registry.register("team-room", record("Room", floor="int"))
    assert admin("subjects", "--where", "field:street tag:PII").stdout.split() == ["address", "team-person", "team-visit"]

    for terms, expected in ("-tag:PII", ["team-room"]), ("tag:PII", []), ("tag:OTHER", []):
        done = team("subjects", "--where", terms)
        assert done.stdout.split() == expected and "cannot judge 2 subjects" in done.stderr and "address" not in done.stderr


def test_a_forbidding_policy_is_said_to_limit_a_list_and_a_plan(keyed):
    admin = keyed("admin", "administrator")
    for name in "orders", "payroll", "salary":
        admin.registry.register(name, record("Event"))
    assert admin("subjects").stderr == ""

    forbid = 'forbid (principal, action == Action::"{}", resource is Subject) when {{ resource.name == "{}" }};'.format
    admin.registry.do("PUT", "/x/policy", {"cedar": forbid("readSubject", "salary") + forbid("deleteSubject", "payroll")})
    done = admin("subjects")
    assert done.stdout.split() == ["orders", "payroll"] and "only the subjects that you may read" in done.stderr
    assert "payroll  stays: you lack the permission deleteSubject" in said(admin("delete", "--subject", "*"), 3)


@pytest.mark.parametrize("option", [["--level", "FULL"], ["--set", "normalize=true"]], ids=" ".join)
def test_an_owner_is_not_mistaken_for_a_selection(online, option):
    registry = Registry(online.url)
    before = registry.get("/config")
    refusal = said(online("config", "--owner", "orders", *option), 2)
    assert "--where owner:orders" in refusal and "config :.: --owner orders" in refusal
    assert registry.get("/config") == before

    said(online("config", ":.:", "--owner", "orders", *option))
    assert registry.get("/config")["owner"] == "orders"


@pytest.mark.parametrize("state", ["deprecated", "disabled"])
def test_a_plan_of_states_names_importers_and_fetches(keyed, state):
    admin, application = keyed("admin", "administrator"), keyed("checkout", "viewer")
    admin.registry.register("money", record("Money", unit="string"))
    admin.registry.register("orders", record("Order", total="Money"), references=[reference("Money", "money")])
    application.registry.get("/subjects/money/versions/1")
    until(lambda: "key:checkout" in admin("usage", "money").stdout)
    plan = said(admin("state", "--subject", "mon*", "--set", state), 3)
    assert "orders (version 1)" in plan and "was last fetched" in plan and "key:checkout" in plan


def test_referrers_say_that_a_key_sees_only_some(keyed):
    admin, team = keyed("admin", "administrator"), keyed("team", "viewer=team-*")
    admin.registry.register("team-money", record("Money", unit="string"))
    admin.registry.register("orders", record("Order", total="Money"), references=[reference("Money", "team-money")])
    assert "only the subjects that you may read" in said(team("referrers", "team-money"))
    assert "you may read" not in said(admin("referrers", "team-money"))


def test_the_audit_of_both_owners_has_the_handover_of_a_deleted_subject(keyed):
    admin = keyed("admin", "administrator")
    admin.registry.register("bills", record("Bill"))
    for owner in "payments", "billing":
        admin.registry.do("PUT", "/config/bills", {"owner": owner})
    for query in "", "?permanent=true":
        admin.registry.do("DELETE", f"/subjects/bills{query}")

    def details(owner):
        events = json.loads(admin("audit", "--where", f"owner:{owner}", "--json").stdout)
        return [event["detail"] for event in events if event["outcome"] == "configChanged"]

    assert details("billing") == ["owner payments to billing"]
    assert details("payments") == ["owner payments to billing", "owner unset to payments"]


def test_a_principal_without_fetches_may_be_mistyped(keyed):
    assert "is recorded for key:chekout; check the spelling" in said(keyed("admin", "administrator")("usage", "--principal", "chekout"))


def test_a_list_of_fetches_says_that_it_is_cut(keyed):
    admin = keyed("admin", "administrator")
    for number in range(751):
        version = admin.registry.do("POST", f"/subjects/s{number}/versions", {"schema": json.dumps(record(f"Event{number}"))})
        for path in f"ids/{version['id']}", f"ids/{version['id']}?subject=s{number}", f"guids/{version['guid']}":
            admin.registry.get(f"/schemas/{path}")
    until(lambda: "more fetches than the registry lists" in admin("usage", "--principal", "admin").stderr)


def test_usage_names_a_subject_only_if_the_request_did(keyed):
    admin, producer, consumer = keyed("admin", "administrator"), keyed("producer", "developer=meters"), keyed("consumer", "viewer")
    admin.registry.register("tariffs", record("Id"))
    producer.registry.register("meters", record("Id"))
    consumer.registry.get(f"/schemas/ids/{admin.registry.get('/subjects/tariffs')['latestId']}")
    until(lambda: "key:consumer" in admin("usage", "meters").stdout)

    assert "key:producer (write)" in admin("usage", "meters").stdout
    tariffs = admin("usage", "tariffs").stdout
    assert "key:producer" not in tariffs and "key:consumer (read, by a shared id)" in tariffs
    assert "an id shared by 2 subjects" in admin("usage", "--principal", "consumer").stdout

    team = keyed("team", "operator=meters")
    assert [use["subject"] for use in json.loads(team("usage", "--principal", "producer", "--json").stdout)["uses"]] == ["meters"]
    assert json.loads(team("usage", "--principal", "consumer", "--json").stdout)["uses"] == []
    said(consumer("usage", "--principal", "producer"), 5)
    assert "meters" in said(producer("usage", "--principal", "producer"))


@pytest.mark.parametrize("level", ["BACKWARD", "FORWARD"])
@pytest.mark.parametrize("command", [["register", "orders", "order.avsc"], ["check", "order.avsc", "--subject", "orders"], ["push", "--dry-run"]], ids=lambda words: words[0])
def test_a_refusal_names_the_users_of_the_harmed_version(keyed, tmp_path, command, level):
    admin, developer, application = keyed("admin", "administrator"), keyed("developer", "developer"), keyed("checkout", "viewer")
    admin.registry.do("PUT", "/config", {"compatibility": level})
    admin.registry.register("orders", record("Order", id="int"))
    application.registry.get("/subjects/orders/versions/1")
    until(lambda: "key:checkout" in admin("usage", "orders").stdout)

    write(tmp_path, {"order.avsc": record("Order", id="boolean" if level == "BACKWARD" else "long"), "registrar.toml": ENTRY})
    assert said(admin(*command), 3).count("key:checkout (write)") == 1
    assert "key:checkout" not in said(developer(*command), 3)


def test_a_promotion_creates_the_imported_types(online, serve, registrar, tmp_path):
    source, target = Registry(online.url), Registry(serve().url)
    source.register("Currency", record("Currency", code="string"))
    source.register("Money", record("Money", unit="Currency"), references=[reference("Currency", "Currency")])
    source.register("orders", record("Order", total="Money"), references=[reference("Money", "Money")])
    said(online("pull", "ord*"))
    assert "changes: 0" in said(online("push"))

    said(registrar("push", "--url", target.url))
    assert "changes: 0" in said(registrar("push", "--url", target.url))
    for subject in "orders", "Money", "Currency":
        copies = [one.get(f"/subjects/{subject}/versions/1") for one in (source, target)]
        assert len({(copy["schema"], json.dumps(copy.get("references"))) for copy in copies}) == 1


def test_a_pull_that_records_no_references_says_so(online):
    source = Registry(online.url)
    source.register("Money", record("Money", unit="string"))
    source.register("Order", record("Order", total="Money"), references=[reference("Money", "Money")])
    assert "the Avro references of Order are not in registrar.toml" in said(online("pull", "Order", "--to", "named"))
    for words in ["Order", "--keep-references", "--to", "kept"], ["Ord*", "--to", "tree"]:
        assert "Avro references" not in said(online("pull", *words))


def test_a_promotion_that_cannot_keep_a_reference_says_so(online, serve, registrar, tmp_path):
    source = Registry(online.url)
    source.register("Money", record("Money", unit="string"))
    source.register("orders", record("Order", total="Money"), references=[reference("Money", "Money")])
    said(online("pull", "ord*"))
    write(tmp_path, {"Money.avsc": record("Money", unit="bytes")})
    assert "without its reference to Money" in said(registrar("push", "--dry-run", "--url", serve().url))
