"""Each value of `Access`, behind each front that has it."""
import json
from pathlib import Path

from conformance.ministack.certificates import certificate
from deploy.access import PROBES
from deploy.stack import OWN_AUTHORIZER, TRUST_STORE, on, same
from front.calls import FRONTS, basic, bearer, develops_orders, get, new_key, principal, register, rights
from front.cloud import UserPool
from front.deployment import deployed
from serve.http_client import Http

DEVELOPER, UNKNOWN, DENIED = (200, 200, 403), (401, 401, 401), (403, 403, 403)
CI = "arn:aws:sts::111122223333:assumed-role/ci/"


def signed(access_key):
    return {"Authorization": "AWS4-HMAC-SHA256 Credential=%s/20260101/us-east-1/execute-api/aws4_request, Signature=0" % access_key}


@on(*FRONTS)
def a_challenge_has_the_name_that_the_front_gives_it(variant, cloud):
    with deployed(variant, cloud) as registry:
        same([name for name in get(registry, "/subjects").headers if "authenticate" in name],
             ["www-authenticate" if variant == "load-balancer" else "x-amzn-remapped-www-authenticate"])


@on(*FRONTS)
def a_key_works_in_each_form_until_it_is_revoked(variant, cloud):
    with deployed(variant, cloud) as registry:
        made = new_key(registry)
        for headers in (bearer(made["key"]), basic(made["key"]), {"X-API-Key": made["key"]}):
            same(rights(registry, headers), DEVELOPER)
        same(Http(registry.url).delete("/x/keys/" + made["id"], headers=bearer(registry.admin_key)).status, 204)
        same(rights(registry, bearer(made["key"])), UNKNOWN)


@on(*FRONTS)
def a_rotation_counts_in_instances_that_know_the_key(variant, cloud):
    with deployed(variant, cloud) as registry:
        old = new_key(registry)
        same(rights(registry, basic(old["key"])), DEVELOPER)
        for grace, expected in [(0, UNKNOWN), (3600, DEVELOPER)]:
            new = Http(registry.url).post("/x/keys/%s/rotate" % old["id"], {"graceSeconds": grace}, headers=bearer(registry.admin_key)).json
            same([rights(registry, basic(each["key"])) for each in (old, new)], [expected, DEVELOPER])
            old = new


@on("default", "private")
def a_key_does_not_pass_the_second_fence(variant, cloud):
    with deployed(variant, cloud) as registry:
        registry.caller = {"address": "203.0.113.7", "vpc_endpoint": "vpce-0f"}
        answer = get(registry, "/subjects", bearer(registry.admin_key))
        same((answer.json["error_code"], "www-authenticate" in answer.headers, registry.functions), (403, True, {}))
        registry.caller = {"vpc_endpoint": "vpce-0a"}
        same(get(registry, "/subjects", bearer(registry.admin_key)).status, 200)


@on("default", "load-balancer")
def an_open_stack_is_closed_by_way_of_report_only(variant, cloud):
    with deployed(variant, cloud, Access="anonymous") as registry:
        same(rights(registry), (200, 200, 200))
    with deployed(variant, cloud, ExistingTable=registry.table, Access="report-only") as registry:
        same((rights(registry), get(registry, "/x/keys").status), ((200, 200, 200), 401))
        assert "report-only" in registry.logged()
        key = new_key(registry)["key"]
    with deployed(variant, cloud, ExistingTable=registry.table, AnonymousRead="true") as registry:
        same((rights(registry), rights(registry, bearer(key))), ((401, 200, 401), DEVELOPER))


@on("default")
def iam_needs_a_right_of_aws_and_a_role(variant, cloud):
    with deployed(variant, cloud, Access="iam", Grants=develops_orders("iam:%s*" % CI)) as registry:
        registry.gateway.iam = {"CI": (CI + "job", True), "NORIGHT": (CI + "other", False), "NOROLE": ("arn:aws:iam::1:user/a", True)}
        for headers in ({}, bearer(registry.admin_key), signed("NORIGHT")):
            same((rights(registry, headers), registry.functions), (DENIED, {}))
        same(get(registry, "/live").headers["www-authenticate"], "AWS4-HMAC-SHA256")
        same((rights(registry, signed("CI")), principal(registry, signed("CI"))), (DEVELOPER, "iam:%sjob" % CI))
        same(rights(registry, signed("NOROLE") | {"X-API-Key": registry.admin_key}), DENIED)
        registry.caller = {"address": "203.0.113.7"}
        same(rights(registry, signed("CI")), DENIED)
        with deployed("function-url", cloud, ExistingTable=registry.table) as beside:
            same(get(beside, "/subjects", basic(registry.admin_key)).json, ["orders-value"])
            same(rights(beside, signed("CI")), UNKNOWN)


@on("default")
def an_own_authorizer_names_principal_groups_and_roles(variant, cloud):
    with deployed(variant, cloud, **OWN_AUTHORIZER, Grants=develops_orders("group:authorizer:orders")) as registry:
        for context, allowed, expected in [({"groups": "staff,orders"}, True, DEVELOPER), ({}, True, DENIED),
                                           ({"roles": "viewer, developer=orders-*"}, True, DEVELOPER),
                                           ({"roles": "administrator"}, False, DENIED)]:
            registry.gateway.own_authorizer = {"Bearer a": (context | {"principalId": "ada"}, allowed)}
            same(rights(registry, bearer("a")), expected)
        same(get(registry, "/subjects/GET/live", bearer("a")).json["message"], "ACCESS_DENIED")
        same((rights(registry), get(registry, "/").headers["www-authenticate"]), (UNKNOWN, 'Bearer realm="registrar"'))
        same([get(registry, path).status for path in PROBES], [200] * 3)


@on("default")
def a_user_pool_is_an_authorizer(variant, cloud):
    pool, other = UserPool(cloud), UserPool(cloud)
    with deployed(variant, cloud, Access="authorizer", UserPoolArn=pool.arn, Grants=develops_orders("group:authorizer:orders")) as registry:
        same((rights(registry, bearer(pool.id_token)), principal(registry, bearer(pool.id_token))), (DEVELOPER, "authorizer:" + pool.sub))
        for headers in ({}, bearer(other.id_token), bearer(pool.access_token)):
            same(rights(registry, headers), UNKNOWN)
        same(get(registry, "/health").status, 200)


@on("default")
def a_user_pool_with_scopes_takes_access_tokens(variant, cloud):
    pool = UserPool(cloud)
    for scopes, expected in [("registry/read,aws.cognito.signin.user.admin", DEVELOPER), ("registry/read", UNKNOWN)]:
        with deployed(variant, cloud, Access="authorizer", UserPoolArn=pool.arn, UserPoolScopes=scopes,
                      Grants=develops_orders("group:authorizer:orders")) as registry:
            same([rights(registry, bearer(token)) for token in (pool.access_token, pool.id_token)], [expected, UNKNOWN])


@on("function-url")
def a_user_pool_is_an_issuer(variant, cloud):
    pool, other = UserPool(cloud), UserPool(cloud)
    url, jwks = cloud.issuer(pool.arn)
    issuer = {"name": "pool", "issuer": url, "jwks": jwks, "audience": pool.client_id, "groupsClaim": "cognito:groups"}
    for claim, token, wrong in [("aud", pool.id_token, pool.access_token), ("client_id", pool.access_token, other.access_token)]:
        issuers = json.dumps([issuer | {"audienceClaim": claim}])
        with deployed(variant, cloud, Issuers=issuers, Grants=develops_orders("group:jwt:pool:orders")) as registry:
            same((rights(registry, bearer(token)), principal(registry, bearer(token))), (DEVELOPER, "jwt:pool:" + pool.sub))
            same(rights(registry, bearer(wrong)), UNKNOWN)


@on("default", "load-balancer")
def a_verified_certificate_names_a_principal_by_the_rules(variant, cloud):
    for rules, expected in [("RULE:^CN=(.*)$/$1/L", DEVELOPER), ("", UNKNOWN)]:
        with deployed(variant, cloud, TrustStoreArn=TRUST_STORE, CertificateRules=rules, Grants=develops_orders("cert:orders")) as registry:
            registry.caller = {"certificate": Path(certificate("Orders")[0]).read_text()}
            same(rights(registry), expected)
            same(register(registry, "orders-value", bearer("wrong")), 401)
