"""A registry on loopback whose CPU time is read around single requests. It needs Linux."""
from collections.abc import Callable
from typing import Any

from speed.servers import cpu_seconds

from serve.http_client import Http, segment


class TimedRegistry:
    def __init__(self, name: str, address: str, pid: int) -> None:
        self.name, self.address, self.pid = name, address, pid
        self.client = Http(f"http://{address}", timeout=300)
        # The id of the schema that each subject has last registered.
        self.ids: dict[str, int] = {}

    @classmethod
    def parse(cls, argument: str) -> "TimedRegistry":
        """Reads NAME:PORT:PID."""
        name, port, pid = argument.split(":")
        return cls(name, f"127.0.0.1:{port}", int(pid))

    def reconnect(self) -> None:
        """Takes a new connection, since a server may have closed one that was idle during the turn of another."""
        self.client.connection.close()
        self.client.connection.connect()

    def register(self, subject: str, body: dict[str, Any]) -> bool:
        response = self.client.post(f"/subjects/{segment(subject)}/versions", body)
        if response.status == 200:
            self.ids[subject] = response.json["id"]
        return response.status == 200

    def read_by_id(self, subject: str) -> bool:
        return "schema" in self.client.get(f"/schemas/ids/{self.ids[subject]}").json

    def check(self, subject: str, body: dict[str, Any], version: str = "") -> bool:
        """Checks against `version`, or else against all versions that the subject's level names."""
        path = f"/compatibility/subjects/{segment(subject)}/versions/{version}".removesuffix("/")
        return self.client.post(path, body).json.get("is_compatible") is True

    def set_level(self, subject: str, level: str) -> bool:
        return self.client.put(f"/config/{segment(subject)}", {"compatibility": level}).status == 200

    def require(self, is_accepted: bool, what: str) -> None:
        if not is_accepted:
            raise SystemExit(f"{self.name} refuses {what}")

    def milliseconds(self, request: Callable[[], bool], what: str) -> float:
        """Returns the CPU time of a request. A refusal ends the run."""
        before = cpu_seconds(self.pid)
        self.require(request(), what)
        return (cpu_seconds(self.pid) - before) * 1000
