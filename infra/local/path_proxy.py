"""The proxy in front of `sam local`, with which a subject may contain a slash.

SAM decodes each path, so a function could not tell /subjects/a%2Fb from /subjects/a/b. This proxy encodes the path once more.
"""
from __future__ import annotations

import contextlib
import http.client
import string
import threading
from collections.abc import Iterator
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import quote

from processes import LOOPBACK

# shared/lambda/src/request.rs reads this header.
ENCODED_TWICE = "X-Registrar-Encoded-Twice"
NOT_FORWARDED = {"connection", "content-length", "expect", "keep-alive", "transfer-encoding"}


class Server(ThreadingHTTPServer):
    request_queue_size = 128


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def __init__(self, sam_port: int, *arguments: Any) -> None:
        self.sam_port = sam_port
        # A client may leave at any time.
        with contextlib.suppress(ConnectionError):
            super().__init__(*arguments)

    def forward(self) -> None:
        try:
            response, body = self.ask_sam(self.read_body())
        except ValueError as error:
            return self.send_error(400, explain=str(error))
        except (OSError, http.client.HTTPException) as error:
            return self.send_error(502, explain=f"sam local has not responded: {error}")

        self.send_response_only(response.status)
        for name, value in response.getheaders():
            if name.lower() not in NOT_FORWARDED:
                self.send_header(name, value)
        self.send_header("Content-Length", response.getheader("Content-Length", str(len(body))))
        self.end_headers()
        self.wfile.write(body)

    do_DELETE = do_GET = do_HEAD = do_OPTIONS = do_PATCH = do_POST = do_PUT = forward

    def read_body(self) -> bytes:
        if "chunked" not in self.headers.get("Transfer-Encoding", "").lower():
            return self.rfile.read(max(0, int(self.headers.get("Content-Length", 0))))

        body = bytearray()
        while (size := int(self.rfile.readline().split(b";")[0], 16)) > 0:
            body += self.rfile.read(size)
            self.rfile.readline()
        http.client.parse_headers(self.rfile)
        return bytes(body)

    def ask_sam(self, body: bytes) -> tuple[http.client.HTTPResponse, bytes]:
        path, mark, query = quote(self.path, safe=string.punctuation, encoding="latin-1").partition("?")
        with contextlib.closing(http.client.HTTPConnection(LOOPBACK, self.sam_port)) as connection:
            # The client's Host stays, because the web UI compares it with the origin of a form.
            connection.putrequest(self.command, path.replace("%", "%25") + mark + query, skip_host=True, skip_accept_encoding=True)
            for name, value in self.headers.items():
                if name.lower() not in NOT_FORWARDED:
                    connection.putheader(name, value)
            connection.putheader(ENCODED_TWICE, "true")
            connection.putheader("Content-Length", str(len(body)))
            connection.endheaders(body)

            response = connection.getresponse()
            return response, response.read()


@contextlib.contextmanager
def serving(port: int, sam_port: int) -> Iterator[None]:
    with Server((LOOPBACK, port), partial(Handler, sam_port)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()
