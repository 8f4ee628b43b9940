"""Tokens and key sets of `oidc-provider` through `serve`.

A process fetches a key set at most every five seconds, so a new process stands for the next fetch here.
`shared/identity/tests` moves the clock instead.
"""
import json
import sys
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[2])
from clients.closed.issuer import ALGORITHMS, Issuer, signing_key
from front.calls import rights
from serve.access.workplace import MEMORY, Certificate, bearer, checks, run_all, who
from serve.process import Serve

ORDERS = "jwt:corp:orders"


def trusting(issuer):
    grants = json.dumps({"group:jwt:corp:orders": ["developer=orders-*"]})
    return Serve(*MEMORY, env={"REGISTRAR_ISSUERS": issuer.setting(), "REGISTRAR_GRANTS": grants})


def signed(issuer, *keys):
    issuer.publish(*keys)
    return bearer(issuer.token())


def algorithms_and_claims():
    Certificate("server", Certificate("ca"))
    keys = [signing_key(algorithm, algorithm) for algorithm in ALGORITHMS]
    with Issuer(*keys) as issuer, trusting(issuer) as server:
        tokens = {key["alg"]: [signed(issuer, key), signed(issuer, signing_key(key["kid"], key["alg"]))] for key in keys}
        issuer.publish(*keys)
        checks.equal(issuer.fetches(), 0, "no fetch before the first token")
        for algorithm, pair in tokens.items():
            checks.equal([who(server, one) for one in pair], [ORDERS, 401], algorithm + " counts; not another key with its kid")
        for what, client, scope, expected in (
            ("a group gives its grants", "orders", "registry", (200, 200, 403)),
            ("registry:read gives viewer", "guest", "registry:read", (403, 200, 403)),
            ("registry:write gives developer", "guest", "registry registry:write", (200, 200, 200)),
            ("another scope gives nothing", "guest", "registry", (403, 403, 403)),
            ("another audience is refused", "elsewhere", "registry:write", (401, 401, 401)),
        ):
            new_schema = {"schema": '{"type": "int", "case": "%s"}' % what}
            checks.equal(rights(server, bearer(issuer.token(client, scope)), new_schema), expected, what)
        checks.equal(issuer.fetches(), 1, "one fetch serves all tokens")


def rotation_and_outage():
    Certificate("server", Certificate("ca"))
    old, announced, sudden = map(signing_key, ("old", "announced", "sudden"))
    with Issuer(old) as issuer:
        with trusting(issuer) as server:
            tokens = [signed(issuer, old, announced)]
            checks.equal(who(server, tokens[0]), ORDERS, "rotation: the old key counts")
            tokens.append(signed(issuer, announced, old))
            checks.equal([who(server, one) for one in tokens], [ORDERS] * 2, "rotation: an announced key counts at once, beside the old")
            tokens.append(signed(issuer, sudden, announced))
            checks.equal((who(server, tokens[2]), issuer.fetches()), (401, 1), "rotation: an unknown kid waits for the next fetch")
        with trusting(issuer) as server:
            checks.equal([who(server, one) for one in tokens], [401, ORDERS, ORDERS], "rotation: the next fetch removes and adds keys")
            unseen = bearer(issuer.token())
            issuer.process.kill()
            issuer.process.wait()
            checks.equal(who(server, unseen), ORDERS, "outage: the fetched keys count")
        with trusting(issuer) as server:
            checks.equal(who(server, unseen), 503, "outage: a new process starts, and answers tokens with 503")


if __name__ == "__main__":
    run_all("oidc", algorithms_and_claims, rotation_and_outage)
