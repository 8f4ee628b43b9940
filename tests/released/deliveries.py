"""What a server stores by itself since 0.3.0: the feed, a webhook's dead letter, an exporter's progress, and usage."""
import base64
import json
import time
from collections.abc import Callable

from released.archive import Recorder

PATIENCE_SECONDS = 60


def settings(destination: str) -> dict[str, str]:
    """The destination is a registry, so it refuses what the webhook sends."""
    webhook = {"name": "failing", "url": f"{destination}/hook", "secrets": ["whsec_" + base64.b64encode(bytes(32)).decode()],
               "subjects": ["address"], "types": ["registered"], "retrySeconds": [1]}
    return {"REGISTRAR_WEBHOOKS": json.dumps([webhook]), "REGISTRAR_EXPORTER_DESTINATIONS": destination, "REGISTRAR_USAGE": "true"}


def wait_for(what: str, holds: Callable[[], object]) -> None:
    end = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        assert time.monotonic() < end, f"there is no {what}"
        time.sleep(0.2)


def settle(registry: Recorder, destination: str) -> None:
    """Leaves the exporter paused, so that a server which opens this data later calls nobody."""
    config = {"schema.registry.url": destination, "basic.auth.credentials.source": "USER_INFO", "basic.auth.user.info": "made:up"}
    registry.must(("POST", "/exporters", {"name": "copy", "contextType": "NONE", "subjects": ["address"], "config": config}))
    wait_for("running exporter", lambda: registry.must(("GET", "/exporters/copy/status", None))["state"] == "RUNNING")
    registry.must(("PUT", "/exporters/copy/pause", None))
    wait_for("dead letter", lambda: registry.must(("GET", "/x/webhooks/failing/dead-letters", None)))
    wait_for("usage", lambda: registry.must(("GET", "/x/usage?subject=address", None))["versions"][0].get("users"))
