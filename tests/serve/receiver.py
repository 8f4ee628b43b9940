"""A receiver of webhooks on loopback, for tests and the benchmark."""
import base64
import json
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, Self

SECRET = "whsec_" + base64.b64encode(b"a secret that is only for tests!").decode()


@dataclass
class Delivery:
    """One request, with the time of its arrival by `time.monotonic`."""

    path: str
    headers: dict[str, str]
    body: bytes
    arrived: float
    status: int | None = None

    @property
    def change(self) -> Any:
        return json.loads(self.body)


class Receiver:
    """`answer` returns the status for a request, or None to close the connection without a response. It may block."""

    def __init__(self, answer: Callable[[Delivery], int | None] = lambda _: 204) -> None:
        self.answer = answer
        self.deliveries: list[Delivery] = []
        self.server = ThreadingHTTPServer(("127.0.0.1", 0), self.handler())
        self.url = f"http://127.0.0.1:{self.server.server_port}"

    def handler(self) -> type[BaseHTTPRequestHandler]:
        receiver = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                length = int(self.headers["content-length"])
                headers = {name.lower(): value for name, value in self.headers.items()}
                delivery = Delivery(self.path, headers, self.rfile.read(length), time.monotonic())
                if len(delivery.body) < length:
                    self.close_connection = True
                    return
                receiver.deliveries.append(delivery)
                delivery.status = receiver.answer(delivery)
                if delivery.status is None:
                    self.close_connection = True
                    return
                self.send_response(delivery.status)
                self.send_header("content-length", "0")
                self.send_header("location", "/elsewhere")
                self.end_headers()

            def log_message(self, *_: object) -> None:
                pass

        return Handler

    def webhook(self, name: str, **more: Any) -> dict[str, Any]:
        """Its entry in the settings. The path is the name."""
        return {"name": name, "url": f"{self.url}/{name}", "secrets": [SECRET], **more}

    def taken(self, name: str) -> list[Any]:
        """The changes that a webhook has delivered with success, each where it first came."""
        changes = [one.change for one in list(self.deliveries) if one.path == f"/{name}" and one.status in (200, 204)]
        return list({change["id"]: change for change in changes}.values())

    def __enter__(self) -> Self:
        threading.Thread(target=self.server.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.server.shutdown()
        self.server.server_close()


def eventually(look: Callable[[], Any], seconds: float = 90) -> Any:
    """Returns the first true result. The limit only ends a test that would hang."""
    end = time.monotonic() + seconds
    while not (seen := look()):
        if time.monotonic() > end:
            raise TimeoutError(f"nothing after {seconds} s")
        time.sleep(0.03)
    return seen
