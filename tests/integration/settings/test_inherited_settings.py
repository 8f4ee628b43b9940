"""An inherited level or rule, a permission or a webhook's backlog is never dropped in silence."""
import json
from concurrent.futures import ThreadPoolExecutor

import pytest

from serve.stub import Request, Response, forward
from support.copying import schema
from support.registry import Registry, until

ENCRYPT = {"name": "hide", "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT", "tags": ["PII"]}
STRICT = {"compatibility": "FULL_TRANSITIVE", "overrideRuleSet": {"domainRules": [ENCRYPT]}}
USER = {"type": "record", "name": "User", "fields": [{"name": "mail", "type": "string", "confluent:tags": ["PII"]}]}


def warning_of(url, path, body):
    response = forward(url, Request("PUT", path, {"Content-Type": "application/json"}, json.dumps(body).encode()))
    return {name.lower(): value for name, value in response.headers.items()}.get("warning")


def test_the_api_names_what_a_first_configuration_puts_out_of_force(serve):
    online = serve(env={"REGISTRAR_EXACT_CONFLUENT": "true"})
    assert warning_of(online.url, "/config/early", {"normalize": True}) is None
    Registry(online.url).do("PUT", "/config", STRICT)
    assert "compatibilityLevel, overrideRuleSet;" in warning_of(online.url, "/config/s", {"normalize": True})
    assert warning_of(online.url, "/config/s", {"normalize": False}) is None


@pytest.mark.parametrize(("above", "scope", "subject"), [
    ("", ["s"], "s"), ("/:.c:", [":.c:s"], ":.c:s"), ("/:.__GLOBAL:", [":.c:"], ":.c:s"), ("/:.__GLOBAL:", [], "s")])
def test_config_carries_the_inherited_values_along(online, above, scope, subject):
    registry = Registry(online.url)
    registry.do("PUT", "/config" + above, STRICT | {"compatibilityGroup": "major"})
    before = registry.get(f"/config/{subject}?defaultToGlobal=true")
    done = online("config", *scope, "--set", "normalize=true")
    assert done.returncode == 0 and "no longer reach" in done.stderr, done
    assert registry.get(f"/config/{subject}?defaultToGlobal=true") == before | {"normalize": True}


def test_a_server_can_inherit_each_member(serve, registrar):
    registry = Registry(serve(env={"REGISTRAR_INHERIT_CONFIG": "true"}).url)
    assert registrar("config", ":.c:s", "--set", "normalize=true", "--url", registry.url).stderr == ""
    registry.do("PUT", "/config/:.__GLOBAL:", STRICT)
    assert warning_of(registry.url, "/config/:.c:", {"compatibility": "FORWARD"}) is None
    assert registry.get("/config/:.c:s?defaultToGlobal=true")["compatibilityLevel"] == "FORWARD"
    assert "ENCRYPT" in json.dumps(registry.register(":.c:s", USER))


def test_a_copy_keeps_what_each_scope_inherits(serve, registrar):
    source, target = (Registry(serve(env={"REGISTRAR_INHERIT_CONFIG": "true"}).url) for _ in range(2))
    source.do("PUT", "/config/:.__GLOBAL:", STRICT)
    scopes = {"": {"compatibilityGroup": "major"}, "/s": {"normalize": True}, "/:.c:": {"normalize": True}}
    for scope, config in scopes.items():
        source.do("PUT", "/config" + scope, config)
    done = registrar("import", "--from", source.url, "--url", target.url)
    assert done.returncode == 0 and "REGISTRAR_INHERIT_CONFIG" in done.stderr, done
    for scope in scopes:
        assert target.get(f"/config{scope}?defaultToGlobal=true") == source.get(f"/config{scope}?defaultToGlobal=true")


def test_push_keeps_inherited_rules_and_reports_a_weaker_level(online, tmp_path):
    Registry(online.url).do("PUT", "/config", STRICT)
    (tmp_path / "user.avsc").write_text(json.dumps(USER))
    (tmp_path / "registrar.toml").write_text('level = "NONE"')
    assert "overrideRuleSet" in online("push").stderr
    assert "ENCRYPT" in json.dumps(Registry(online.url).get("/schemas/ids/1"))
    (tmp_path / "registrar.toml").write_text("")
    assert "has the level NONE" in online("push").stderr


def test_a_value_without_its_flag_gets_a_hint(online):
    assert "mode --set READONLY" in online("mode", "READONLY").stderr
    assert "config --level full" in online("config", "full").stderr


@pytest.mark.parametrize(("rules", "is_refused", "is_warned"), [
    ({"domainRules": [ENCRYPT]}, True, True),
    ({"encodingRules": [ENCRYPT | {"type": "ENCRYPT_PAYLOAD", "tags": []}]}, True, True),
    ({"domainRules": [ENCRYPT | {"disabled": True}]}, False, False),
    ({"domainRules": [ENCRYPT | {"tags": ["OTHER"]}]}, False, False),
    ({"domainRules": [{"name": "hide", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": "true"}]}, False, True),
])
def test_encode_writes_no_clear_text_where_a_rule_would_encrypt(serve, registrar, rules, is_refused, is_warned):
    registry = Registry(serve(env={"REGISTRAR_CODECS": "true"}).url)
    guid = registry.register("s", USER, ruleSet=rules)["guid"]
    for named in (["--subject", "s"], ["--id", "1"], ["--guid", guid]):
        done = registrar("encode", *named, "--url", registry.url, input='{"mail": "m"}')
        assert (done.returncode, bool(done.stdout)) == ((3, False) if is_refused else (0, True)), done
    done = registrar("encode", "--id", "1", "--skip-rules", "--url", registry.url, input='{"mail": "m"}')
    assert done.returncode == 0 and ("hide" in done.stderr) == is_warned
    body = {"id": 1, "value": {"mail": "m"}}
    assert registry.ask("POST", "/x/encode", body)[0] == (400 if is_refused else 200)
    assert ("warning" in registry.do("POST", "/x/encode", body | {"skipRules": True})) == is_warned
    assert ("Example in hex" in registry.page("version?subject=s&version=1&view=example")) != is_refused


def webhook(url, pauses):
    return {"REGISTRAR_WEBHOOKS": json.dumps([{"name": "ci", "url": url, "secrets": ["whsec_" + "A" * 32], "retrySeconds": pauses}])}


def test_a_webhook_keeps_its_backlog_when_the_feed_is_switched_and_says_when_it_is_gone(serve, stub, tmp_path):
    is_up, received = [], []

    def receive(request):
        if not is_up:
            return Response("", 500)
        received.append(json.loads(request.body).get("subject"))
        return Response("")

    server = serve("--data", tmp_path / "data", env=webhook(stub(receive).url, [1] * 30))
    registry = Registry(server.url)
    for name in "abc":
        registry.register(name, schema(name))
        registry.get("/x/changes")
        for is_on in (False, True):
            registry.do("PUT", "/x/changes", {"enabled": is_on})
    is_up.append(True)
    until(lambda: received == ["a", "b", "c"], lambda: received)
    server.process.terminate()
    server.process.wait()
    assert Registry(serve("--data", tmp_path / "data").url).get("/x/webhooks")[0]["state"] == "NOT_CONFIGURED"


def test_dead_letters_and_held_requests_obey_the_current_policy(serve, stub, registrar, tmp_path):
    keys = [registrar("keys", "create", "--data", "data", "--principal", name, "--role", "administrator").stdout.strip() for name in "ab"]
    server = serve("--data", tmp_path / "data", env=webhook(stub(lambda _: Response("", 500)).url, []))
    owner, other = (Registry(server.url, {"Authorization": "Bearer " + key}) for key in keys)
    viewer = owner.do("POST", "/x/keys", {"principal": "c", "roles": ["viewer"]})["key"]
    cursor = owner.get("/x/changes?after=now")["cursor"]
    with ThreadPoolExecutor() as pool:
        held = pool.submit(Registry(server.url, {"Authorization": "Bearer " + viewer}).ask, "GET", f"/x/changes?after={cursor}&wait=20")
        until(lambda: all("lastUsed" in key for key in owner.get("/x/keys") if key["principal"].endswith("c")))
        forbid = 'forbid (principal, action, resource is Subject) unless { principal == Principal::"key:a" };'
        owner.do("PUT", "/x/policy", {"grants": {}, "cedar": forbid})
        owner.register("salary", schema(1))
        assert held.result()[0] == 200 and "salary" not in json.dumps(held.result())
    until(lambda: "salary" in json.dumps(owner.get("/x/webhooks/ci/dead-letters")))
    assert "salary" not in json.dumps(other.get("/x/webhooks/ci/dead-letters"))



def test_apply_names_the_inherited_options_that_it_ends(online, tmp_path):
    Registry(online.url).do("PUT", "/config", {"defaultMetadata": {"properties": {"owner": "shop"}}})
    (tmp_path / "tree/s").mkdir(parents=True)
    (tmp_path / "tree/s/v1.avsc").write_text('"int"')
    (tmp_path / "tree/s/subject.json").write_text('{"settings": {"config": {"normalize": true}}}')
    assert "ends the inherited defaultMetadata" in online("apply", "tree", "--dry-run").stderr
