"""What the tests of exporters, usage and the watch share: plain calls, waiting, and all that a registry answers."""
import base64
import json
import time
import urllib.error
import urllib.parse
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

PATIENCE_SECONDS = 120
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Registry:
    def __init__(self, url: str, headers: dict[str, str] | None = None) -> None:
        self.url, self.headers = url, headers or {}

    def ask(self, method: str, path: str, body: Any = None) -> tuple[int, Any]:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, {"Content-Type": "application/json"} | self.headers, method=method)
        try:
            response = DIRECT.open(request, timeout=60)
        except urllib.error.HTTPError as refusal:
            response = refusal
        with response:
            return response.status, json.loads(response.read() or "null")

    def do(self, method: str, path: str, body: Any = None) -> Any:
        status, answer = self.ask(method, path, body)
        assert status < 300, (method, path, answer)
        return answer

    def get(self, path: str) -> Any:
        return self.do("GET", path)

    def page(self, address: str) -> str:
        with DIRECT.open(f"{self.url}/ui/{address}", timeout=60) as response:
            return str(response.read().decode())

    def register(self, subject: str, schema: Any, **members: Any) -> Any:
        return self.do("POST", f"/subjects/{quoted(subject)}/versions", {"schema": json.dumps(schema), **members})

    def versions(self) -> dict[tuple[str, int], Any]:
        """Every version, also soft-deleted ones, without its time."""
        found: list[Any] = []
        while page := self.get(f"/schemas?deleted=true&subjectPrefix=:*:&limit=1000&offset={len(found)}"):
            found += page
        return {(one["subject"], one["version"]): {name: value for name, value in one.items() if name != "ts"} for one in found}

    def export(self, destination: str, name: str = "copy", config: dict[str, str] | None = None, **members: Any) -> None:
        body = {"name": name, "contextType": "NONE", "subjects": [":*:"], "config": {"schema.registry.url": destination} | (config or {})}
        self.do("POST", "/exporters", body | members)

    def status(self, name: str = "copy") -> Any:
        return self.get(f"/exporters/{name}/status")

    def settle(self, name: str = "copy") -> None:
        """Waits until the exporter has copied every change that was acknowledged."""
        self.get("/x/changes?after=now")

        def is_done() -> bool:
            status = self.status(name)
            assert status["state"] != "PAUSED", status
            return bool(status.get("lag") == 0)

        until(is_done, lambda: self.status(name))

    def paused(self, name: str = "copy") -> str:
        """Waits until the exporter has paused itself, and returns why."""
        until(lambda: self.status(name)["state"] == "PAUSED", lambda: self.status(name))
        return str(self.status(name)["trace"])


def quoted(subject: str) -> str:
    return urllib.parse.quote(subject, safe="")


def record(name: str, *types: Any) -> dict[str, Any]:
    return {"type": "record", "name": name, "fields": [{"name": f"f{at}", "type": one} for at, one in enumerate(types)]}


def reference(name: str, subject: str, version: int = 1) -> dict[str, Any]:
    return {"name": name, "subject": subject, "version": version}


def until(holds: Callable[[], Any], seen: Callable[[], Any] = lambda: "") -> None:
    end = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        assert time.monotonic() < end, seen()
        time.sleep(0.05)


def key_file(folder: Path) -> Path:
    path = folder / "sealing.keys"
    path.touch(0o600)
    path.write_text(f"test {base64.b64encode(bytes(range(32))).decode()}\n")
    return path
