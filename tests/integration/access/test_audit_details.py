"""An audit event has the old and the new value, without secrets and within a bound."""
import json

import pytest

from serve.http_client import Http


@pytest.fixture
def detail_of(serve, closed):
    """Makes a change as an administrator, and returns the detail of its event."""
    http = Http(serve(env={"REGISTRAR_PROXIES": "127.0.0.1", "REGISTRAR_GRANTS": '{"proxy:admin": ["administrator"]}',
                           "REGISTRAR_EXPORTER_DESTINATIONS": f"http://{closed}"}).url)
    headers = {"X-Forwarded-User": "admin"}

    def change(method, path, body=None):
        response = http.send(method, path, body, headers=headers)
        assert response.status < 300, response.body
        return http.get("/x/audit?newestFirst=true&limit=1", headers=headers).json[0].get("detail")

    return change


def test_a_grant_names_its_role_and_holder_even_among_many(detail_of):
    grants = {f"key:reader{number}": ["viewer"] for number in range(500)}
    crowded = detail_of("PUT", "/x/policy", {"grants": grants | {"key:zed": ["administrator"]}})
    assert "granted administrator to key:zed" in crowded and crowded.endswith("more changes") and len(crowded) < 4_096
    assert detail_of("PUT", "/x/policy", {"grants": grants}).split("; ")[1:] == ["revoked administrator from key:zed"]


def test_an_option_has_both_values_unless_it_may_be_a_secret(detail_of):
    def config(owner, secret):
        rule = {"name": "r", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "params": {"key": secret}}
        return {"defaultMetadata": {"properties": {"owner": owner, "token": secret}, "sensitive": ["token"]},
                "defaultRuleSet": {"domainRules": [rule]}}

    assert "hush" not in detail_of("PUT", "/config/a", config("shop", "hush1"))
    assert detail_of("PUT", "/config/a", config("depot", "hush2") | {"normalize": True}).split("; ") == [
        "defaultMetadata.properties.owner changed", "defaultMetadata.properties.token changed",
        "defaultRuleSet.domainRules.r.params.key changed", "normalize unset to true"]
    assert "hush" not in detail_of("DELETE", "/config/a")


def test_a_property_that_another_scope_calls_sensitive_is_only_named(detail_of):
    detail_of("PUT", "/config/:.__GLOBAL:", {"overrideMetadata": {"sensitive": ["token"]}})
    detail = detail_of("PUT", "/config/a", {"defaultMetadata": {"properties": {"token": "hush"}}})
    assert "defaultMetadata.properties.token set" in detail and "hush" not in detail


RULE = "/config/validation/rules/r"
KEKS = "/dek-registry/v1/keks"
LINK = {"resourceName": "t", "resourceNamespace": "n", "resourceId": "1", "associations": [{"subject": "a", "lifecycle": "WEAK"}]}
REGISTER = ("POST", "/subjects/a/versions", {"schema": json.dumps("int")})


@pytest.mark.parametrize(("first", "second", "expected"), [
    (("PUT", RULE, {"preset": "documented"}), ("PUT", RULE, {"preset": "documented", "level": "WARN"}), "; level ERROR to WARN"),
    (("PUT", RULE, {"preset": "documented", "subjects": ["a*"]}), ("DELETE", RULE), "; subjects [a*] to unset"),
    (("POST", KEKS, {"name": "k", "kmsType": "t", "kmsKeyId": "i", "doc": "old"}),
     ("PUT", f"{KEKS}/k", {"doc": "new", "kmsProps": {"token": "hush"}}), "; doc old to new; kmsProps.token set"),
    (("POST", "/contexts", {"name": ".c", "description": "old"}), ("DELETE", "/contexts/.c"), "description old to unset"),
    (REGISTER, ("DELETE", "/subjects/a"), "versions 1"),
    (REGISTER, ("POST", "/associations", LINK), "[] to [value WEAK], id 1"),
])
def test_other_events_say_what_has_changed(detail_of, first, second, expected):
    detail_of(*first)
    assert detail_of(*second).endswith(expected)


def test_an_exporter_has_both_lists_of_subjects_and_no_other_settings(detail_of, closed):
    config = {"schema.registry.url": f"http://{closed}"}
    assert "hush" not in detail_of("POST", "/exporters", {"name": "e", "subjects": ["a"], "config": config | {"own": "hush1"}})
    detail_of("PUT", "/exporters/e/pause")
    changed = detail_of("PUT", "/exporters/e", {"subjects": ["b"], "config": config | {"own": "hush2"}})
    assert changed.endswith("; own changed; subjects [a] to [b]")
