"""An Avro subject with a long history, whose schema is mostly a generator's sample values."""
import hashlib
import json
from typing import Any

from serve.http_client import Http

VERSIONS, SAMPLES = 40, 600


def version(note: str) -> dict[str, Any]:
    """Returns the request for a schema that has one optional field of its own."""
    fields = [{"name": "id", "type": "string"}, {"name": f"note_{note}", "type": ["null", "string"], "default": None}]
    samples = [{"id": hashlib.sha256(bytes(number)).hexdigest(), "price": number} for number in range(SAMPLES)]
    return {"schema": json.dumps({"type": "record", "name": "Product", "fields": fields, "samples": samples})}


def register(client: Http) -> None:
    responses = [client.post("/subjects/products/versions", version(str(number))) for number in range(VERSIONS)]
    responses.append(client.send("PUT", "/config/products", {"compatibility": "BACKWARD_TRANSITIVE"}))
    if any(response.status != 200 for response in responses):
        raise SystemExit("the history of products is not registered")


def send(client: Http, key: str) -> None:
    """Checks a harmless edit, which has a new text for each key."""
    response = client.post("/compatibility/subjects/products/versions", version(f"new_{key}"))
    if response.json.get("is_compatible") is not True:
        raise SystemExit(f"wrong answer to the check of products: {response!r}")
