"""The HTTP server of a front, on loopback."""
import base64
import contextlib
import ssl
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self):
        path, _, query = self.path.partition("?")
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        answer = self.server.answer(self.command, path, self.headers.items(), query, body)
        if answer is None:
            self.close_connection = True
            return
        text = answer.get("body") or ""
        body = base64.b64decode(text) if answer.get("isBase64Encoded") else text.encode()
        self.send_response_only(answer["statusCode"])
        for name, value in answer["headers"]:
            if name != "content-length":
                self.send_header(name, value)
        self.send_header("content-length", len(body))
        self.end_headers()
        self.wfile.write(b"" if self.command == "HEAD" else body)

    do_GET = do_HEAD = do_POST = do_PUT = do_DELETE = do_OPTIONS = answer


class Listener(ThreadingHTTPServer):
    # A browser opens six connections at once.
    request_queue_size = 64

    def handle_error(self, request, client_address):
        # A browser drops connections that it does not need, also during the handshake.
        if not isinstance(sys.exception(), (ssl.SSLError, ConnectionResetError)):
            super().handle_error(request, client_address)


@contextlib.contextmanager
def listening(answer, tls=None):
    """Yields the origin of a server. `answer` gets method, path, headers, query and body. `tls` names a certificate and its key."""
    with Listener(("127.0.0.1", 0), Handler) as listener:
        listener.answer = answer
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*tls)
            # The thread of a connection does the handshake, so that an idle connection blocks no other.
            listener.socket = context.wrap_socket(listener.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=listener.serve_forever, args=[0.02], daemon=True).start()
        try:
            yield "%s://127.0.0.1:%d" % ("https" if tls else "http", listener.server_port)
        finally:
            listener.shutdown()
