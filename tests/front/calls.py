"""What the tests of the fronts share."""
import base64
import json

from serve.http_client import Http

FRONTS = ("default", "load-balancer", "function-url")
SCHEMA = {"schema": '"int"'}
EVERYBODY_ADMINISTERS = json.dumps({"*": ["administrator"]})


def bearer(token):
    return {"Authorization": "Bearer " + token}


def basic(key):
    return {"Authorization": "Basic " + base64.b64encode(":".join(key.split("_")[1:]).encode()).decode()}


def get(registry, path, headers=None):
    return Http(registry.url).get(path, headers=headers)


def register(registry, subject, headers=None, schema=SCHEMA):
    return Http(registry.url).post("/subjects/%s/versions" % subject, schema, headers=headers).status


def rights(registry, headers=None, schema=SCHEMA):
    """Returns the statuses of a registration in `orders-*`, a read there, and a registration elsewhere."""
    return (register(registry, "orders-value", headers, schema), get(registry, "/subjects/orders-value/versions", headers).status,
            register(registry, "other", headers, schema))


def principal(registry, headers=None):
    return get(registry, "/x/explain?action=readServer", headers).json["principal"]


def develops_orders(grantee):
    return json.dumps({grantee: ["developer=orders-*"]})


def new_key(registry):
    body = {"principal": "orders", "roles": ["developer=orders-*"]}
    return Http(registry.url).post("/x/keys", body, headers=bearer(registry.admin_key)).json
