"""One session of commands. The server's log says which routes it has reached, and every other route needs a reason."""
import json
import shlex

from serve.http_client import Http

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}, {"name": "email", "type": "string", "default": ""}]}
FILES = {
    "order.avsc": json.dumps(ORDER),
    "wider.avsc": json.dumps(ORDER | {"fields": [*ORDER["fields"], {"name": "note", "type": "string", "default": ""}]}),
    "broken.avsc": json.dumps(ORDER | {"fields": [{"name": "id", "type": "boolean"}]}),
    "cart.avsc": json.dumps({"type": "record", "name": "Cart", "fields": [{"name": "order", "type": "Order"}]}),
    # As a Windows editor saves them.
    "rule.json": '\ufeff{"rule_type": "Regex",\r\n"config": {"pattern": "password"}}\r\n',
    "policies.cedar": '\ufeffforbid (principal, action, resource is Subject)\r\nwhen { resource.name like "*salary*" };\r\n',
    "policy.json": '{"grants": {"key:ann": ["viewer"]}}',
    "wrapped.txt": "AAAA\r\nAAAA\r\n",
}
# A command, and a part of what it prints. A number is an exit status instead.
SESSION = [
    ("doctor", "the principal is key:admin"), ("info", "schema-registry"),
    ("contexts create .team --description Payments", "Payments"), ("contexts get .team", "Payments"), ("contexts", ".team"),
    ("contexts delete .team", "deleted"), ("contexts get .team", 4),
    ("rules presets", "production"), ("rules add --preset documented --level warn --subject 'order*'", "WARN"),
    ("rules add --preset documented", 3), ("rules set secrets --file rule.json --inactive", "false"),
    ("rules add small --type MaxSize --config '{\"max_bytes\": 9999}' --schema-type avro", "AVRO"),
    ("rules list", "order*"), ("rules get secrets", "password"), ("rules delete secrets", "deleted"), ("rules get secrets", 4),
    ("validate orders order.avsc", "warning: documented"), ("register orders order.avsc", "version"), ("validate orders broken.avsc", 3),
    ("check --subject orders order.avsc", "compatible"),
    ("lookup orders order.avsc", "version"), ("check --subject orders broken.avsc", 3), ("subjects", "orders"), ("versions orders", "1"),
    ("subjects --details", "BACKWARD"),
    ("get orders", "Order"), ("get --id 1", "Order"), ("get --guid GUID", "Order"), ("locate --id 1", "orders"), ("locate --guid GUID", "."),
    ("register cart cart.avsc --reference Order=orders@1", "version"), ("referrers orders --version 1", "2"), ("referrers orders --importers", "cart"),
    ("drafts create orders wider.avsc", "key:admin"), ("drafts create orders broken.avsc", 3),
    ("drafts create orders broken.avsc --accept 4ac8bdbbd7", "2"), ("drafts list orders", "AVRO"),
    ("drafts get orders 1", '"note"'), ("drafts approve orders 2", 3), ("drafts discard orders 2", "discarded"),
    ("drafts list", "orders"), ("drafts approve orders 1", "version"), ("drafts get orders 1", 4),
    ("config orders --set 'defaultMetadata={\"properties\": {\"owner\": \"shop\"}}'", "shop"),
    ("tag orders --add Order.email=PII", "3"), ("search field:email tag:PII", "Order.email"), ("locate orders --property owner=shop", "3"),
    ("state orders --version 2 --set deprecated", "DEPRECATED"), ("state orders", "ENABLED"), ("state orders --set disabled", 2),
    ("delete orders --version 3", "soft-deleted"), ("summary orders", "deletedVersions"), ("undelete orders --version 3", "ENABLED"),
    ("config orders --reset", "BACKWARD"), ("config --level full", "FULL"), ("config --reset", "BACKWARD"),
    ("mode orders --set readonly", "READONLY"), ("mode orders --reset", "READWRITE"), ("mode --set readonly", "READONLY"),
    ("mode --reset", "READWRITE"),
    ("associations set 7f3a --topic carts --namespace kafka --subject cart --lifecycle weak", "WEAK"), ("associations list", "7f3a"),
    ("associations list --subject cart", "carts"), ("associations delete 7f3a", "deleted"),
    ("keks create k --kms-type local-kms --kms-key-id one --kms-property a=b --doc Orders", "local-kms"),
    ("keks update k --shared true", "Orders"), ("keks test k", "true"), ("keks list", "k"),
    ("deks create k orders", "encryptedKeyMaterial"), ("deks get k orders", "AES256_GCM"), ("deks list k", "orders"),
    ("deks versions k orders", "1"), ("deks delete k orders --version 1", "soft-deleted"), ("deks undelete k orders --version 1", "undeleted"),
    ("deks delete k orders", "soft-deleted"), ("deks undelete k orders", "undeleted"), ("deks delete k orders --permanent", 2),
    ("keks create l --kms-type other --kms-key-id two", "other"), ("deks create l s --wrapped wrapped.txt", "AAAAAAAA"),
    ("deks delete l s", "soft-deleted"), ("keks delete l", "soft-deleted"), ("keks get l", 4), ("keks undelete l", "other"),
    ("deks delete l s --permanent --yes", "permanently"),
    ("policy set policy.json", "key:ann"), ("policy grant key:bob 'developer=orders-*'", "developer=orders-*"),
    ("policy cedar policies.cedar", "key:bob"), ("policy revoke key:ann viewer", "salary"), ("policy revoke key:ann viewer", 4),
    ("policy get", "key:bob"), ("audit --subject orders --limit 1", "dekUndeleted"), ("audit --from 2020-01-31 --limit 2", "keyCreated"),
    ("audit --from 2020", 2), ("auth explain --action readServer", "allowed"), ("stats", "subjects"),
    ("changes on", "is on"), ("watch --once", ""), ("webhooks list", "DEAD LETTERS"), ("webhooks dead-letters none", 4),
    ("webhooks resend none", 4), ("webhooks forget none", 4),
    ("exporters create copy --to DESTINATION --subject none --copy-keys false", "created"), ("exporters list", "copy"), ("exporters get copy", "AUTO"),
    ("exporters pause copy", "paused"), ("exporters update copy --to-context eu", "changed"), ("exporters reset copy", "reset"),
    ("exporters config copy --to DESTINATION", "changed"), ("exporters resume copy", "resumed"), ("exporters delete copy", "deleted"),
    ("usage orders", "LAST FETCHED"), ("usage --principal admin", "LAST FETCHED"),
    ("why nothing", "no refusal"),
    ("keys list", "admin"), ("keys create --principal ci", "rk_"), ("keys rotate KEY", "rk_"),
    ("export --bundle all.jsonl --complete", ""), ("import --from-bundle all.jsonl --complete", "differences: 0"),
    ("keys revoke KEY", ""), ("import --from-bundle all.jsonl --complete", 3),
    ("delete cart", "soft-deleted"),
]
REASONS = {
    "It is for load balancers and monitors; `health` and `doctor` check more": ["GET /", "POST /", "GET /live", "GET /health"],
    "The manual has this document": ["GET /openapi.json"],
    "`encode`, `decode` and `infer` do this themselves, against any registry": ["POST /x/encode", "POST /x/decode", "POST /x/infer"],
    "`get` prints the same text": ["GET /schemas/ids/{id}/schema", "GET /subjects/{subject}/versions/{version}/schema"],
    "`locate` prints these subjects with their versions": ["GET /schemas/ids/{id}/subjects"],
    "`check` compares with all versions that the level names, or offline with one": [
        "POST /compatibility/subjects/{subject}/versions/{version}"],
    "`state --set` makes the same change": [
        f"POST /subjects/{{subject}}/versions/{{version}}/{word}" for word in ("deprecate", "disable", "enable")],
    "`associations` does the same for one topic at a time": [
        "GET /associations", "POST /associations", "POST /associations:batchGet", "POST /associations:batchMutate"],
    "`deks` does the same with the subject and the version in the path": [
        "POST /dek-registry/v1/keks/{name}/deks", "GET /dek-registry/v1/keks/{name}/deks/{subject}"],
}


def test_every_route_has_a_command_or_a_reason(serve, registrar, tmp_path):
    for name, text in FILES.items():
        (tmp_path / name).write_bytes(text.encode())
    key = registrar("keys", "create", "--data", "data", "--principal", "admin", "--role", "administrator").stdout.strip()
    settings = {"REGISTRAR_REQUEST_LOG": "true", "REGISTRAR_SELF_APPROVAL": "true", "REGISTRAR_CODECS": "true",
                "REGISTRAR_LOCAL_KMS_SECRET": "made up for this test, and long enough", "REGISTRAR_USAGE": "true", "REGISTRAR_ID_RANGE": "1-999999"}
    settings["REGISTRAR_EXPORTER_DESTINATIONS"] = destination = serve().url
    with (tmp_path / "log").open("w") as log:
        server = serve("--data", tmp_path / "data", "--log-format", "json", env=settings, log=log)
    env, known = {"SCHEMA_REGISTRY_URL": server.url, "REGISTRAR_API_KEY": key}, {"DESTINATION": destination}
    for line, expected in SESSION:
        done = registrar(*(known.get(word, word) for word in shlex.split(line)), env=env)
        if isinstance(expected, int):
            assert done.returncode == expected, (line, done)
        else:
            assert done.returncode == 0 and expected in done.stdout, (line, done)
        assert "keyMaterial" not in done.stdout, line
        if line.startswith("register orders"):
            known["GUID"] = done.stdout.split()[-1]
        if line.startswith("keys create"):
            known["KEY"] = done.stdout[3:19]
    for line in ("rules list", "drafts list orders", "search email", "audit", "keks list", "associations list", "locate --id 1"):
        assert isinstance(json.loads(registrar(*line.split(), "--output", "json", env=env).stdout), list), line

    reached = {json.loads(line)["fields"].get("operation") for line in (tmp_path / "log").read_text().splitlines()}
    paths = Http(server.url).get("/openapi.json", headers={"X-API-Key": key}).json["paths"]
    without = {f"{method.upper()} {path}" for path, routes in paths.items() for method, route in routes.items()
               if route["operationId"] not in reached}
    assert without == {route for routes in REASONS.values() for route in routes}


def test_long_lists_are_followed_and_a_cut_is_said(serve, registrar):
    server = serve()
    wire, env = Http(server.url), {"SCHEMA_REGISTRY_URL": server.url}
    for number in range(1_100):
        assert wire.put(f"/config/s{number}", {"compatibility": "FULL"}).status == 200
    for limit, count, is_cut in [(1_050, 1_050, True), (5_000, 1_100, False)]:
        done = registrar("audit", "--limit", limit, "--output", "json", env=env)
        assert (len({event["subject"] for event in json.loads(done.stdout)}), "raise --limit" in done.stderr) == (count, is_cut)
