"""A proxy that counts the calls to a DynamoDB on loopback."""
import contextlib
import http.client
import http.server
import threading
from collections.abc import Iterator
from urllib.parse import urlsplit


class CountingProxy(http.server.ThreadingHTTPServer):
    """`calls` has the name of each operation."""

    def __init__(self, upstream: str) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.upstream, self.url = urlsplit(upstream).netloc, f"http://127.0.0.1:{self.server_port}"
        self.calls: list[str] = []


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True
    server: CountingProxy

    def handle(self) -> None:
        # A server that gives up a call, or is killed, closes its connection.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self) -> None:
        self.server.calls.append(self.headers["X-Amz-Target"].split(".")[-1])
        with contextlib.closing(http.client.HTTPConnection(self.server.upstream, timeout=60)) as connection:
            connection.request("POST", self.path, self.rfile.read(int(self.headers["Content-Length"])), dict(self.headers))
            response = connection.getresponse()
            body = response.read()
        self.send_response(response.status)
        self.send_header("Content-Type", "application/x-amz-json-1.0")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def counting(upstream: str) -> Iterator[CountingProxy]:
    with CountingProxy(upstream) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            yield proxy
        finally:
            proxy.shutdown()
