"""Tokens in the shapes of providers that cannot run here. A key of the test replaces each `jwksUrl`."""
import json
import time

import pytest
from joserfc import jwt
from joserfc.jwk import RSAKey

from serve.access.workplace import bearer
from serve.http_client import Http


@pytest.mark.parametrize(("provider", "claims", "permission"), [
    ("Amazon Cognito", {"client_id": "PRODUCER_CLIENT_ID"}, {"scope": "registry/write"}),
    ("Microsoft Entra ID", {"aud": "APP_ID", "oid": "1"}, {"roles": ["orders"]}),
    ("Okta", {"aud": "api://default"}, {"scp": ["registry:write"]}),
])
def test_a_producer_may_register(serve, documented, provider, claims, permission):
    key, issuer = RSAKey.generate_key(2048), documented(provider)
    del issuer["jwksUrl"]
    issuer["jwks"] = {"keys": [key.as_dict(private=False)]}
    url = serve(env={"REGISTRAR_ISSUERS": json.dumps([issuer]), "REGISTRAR_UI_URL": "http://localhost/ui",
                     "REGISTRAR_GRANTS": json.dumps({"group:jwt:corp:orders": ["developer"]})}).url
    for more, status in (({}, 403), (permission, 200)):
        token = jwt.encode({"alg": "RS256"}, {"iss": issuer["issuer"], "sub": "1", "exp": int(time.time()) + 600} | claims | more, key)
        assert Http(url).post("/subjects/orders/versions", {"schema": '"int"'}, headers=bearer(token)).status == status
