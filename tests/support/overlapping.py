"""A proxy that lets something happen while a command's first registration is on its way to the server."""
import contextlib
import http.client
import http.server
import re
import threading
from collections.abc import Callable, Iterator


@contextlib.contextmanager
def overtaken(url: str, meanwhile: Callable[[], object]) -> Iterator[str]:
    """Yields the proxy's URL. `meanwhile` runs at most once, before the first registration is passed on to `url`."""
    waiting = [meanwhile]
    lock = threading.Lock()

    class Handler(http.server.BaseHTTPRequestHandler):
        def forward(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.command == "POST" and re.match(r"/subjects/[^/]+/versions(\?|$)", self.path):
                with lock:
                    if waiting:
                        waiting.pop()()

            with contextlib.closing(http.client.HTTPConnection(url.removeprefix("http://"))) as connection:
                connection.request(self.command, self.path, body or None, dict(self.headers))
                response = connection.getresponse()
                text = response.read()
            self.send_response_only(response.status)
            self.send_header("Content-Type", response.getheader("Content-Type", "application/json"))
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text)

        do_GET = do_POST = do_PUT = do_DELETE = forward

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as proxy:
        threading.Thread(target=proxy.serve_forever, kwargs={"poll_interval": 0.02}, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{proxy.server_port}"
        finally:
            proxy.shutdown()
