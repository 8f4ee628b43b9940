"""A proxy for tests that speaks HTTP, CONNECT and SOCKS 5 on one port, and reaches only loopback."""
import base64
import contextlib
import socket
import socketserver
import threading
from urllib.parse import urlsplit


class Proxy(socketserver.ThreadingTCPServer):
    """`seen` has the first line of each connection. With `login`, it asks for that USER:PASSWORD."""

    daemon_threads = True

    def __init__(self, login=None, tls=None):
        super().__init__(("127.0.0.1", 0), Connection)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.login, self.seen, self.address = login, [], f"127.0.0.1:{self.server_address[1]}"
        self.url = f"{'https' if tls else 'http'}://{self.address}"


class Connection(socketserver.StreamRequestHandler):
    def handle(self):
        with contextlib.suppress(OSError):
            if self.rfile.peek(1)[:1] == b"\x05":
                self.socks()
            else:
                self.http()

    def http(self):
        first, *headers = iter(lambda: self.rfile.readline().decode().strip(), "")
        method, target, version = first.split()
        self.server.seen.append(f"{method} {target}")
        own = [line for line in headers if line.lower().startswith("proxy-authorization:")]
        if self.server.login and [base64.b64decode(line.split()[-1]).decode() for line in own] != [self.server.login]:
            return self.answer("407 Proxy Authentication Required")
        url = urlsplit("//" + target if method == "CONNECT" else target)
        try:
            server = connect(url.hostname, url.port)
        except OSError:
            return self.answer("502 Bad Gateway")
        if method == "CONNECT":
            self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
        else:
            start = f"{method} {target.removeprefix('http://' + url.netloc)} {version}"
            server.sendall("\r\n".join([start, *(line for line in headers if line not in own), "Connection: close", "", ""]).encode())
        return self.relay(server)

    def socks(self):
        read = self.rfile.read
        read(read(2)[1])
        self.wfile.write(b"\x05\x02")
        user = read(read(2)[1])
        is_known = (user + b":" + read(read(1)[0])).decode() == self.server.login
        self.wfile.write(b"\x01\x00" if is_known else b"\x01\x01")
        if is_known:
            host = socket.inet_ntoa(read(4)) if read(4)[3] == 1 else read(read(1)[0]).decode()
            port = int.from_bytes(read(2), "big")
            self.server.seen.append(f"SOCKS {host}:{port}")
            server = connect(host, port)
            self.wfile.write(b"\x05\x00\x00\x01" + bytes(6))
            self.relay(server)

    def answer(self, status):
        self.wfile.write(f"HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".encode())

    def relay(self, server):
        def upstream():
            with contextlib.suppress(OSError, ValueError):
                while data := self.rfile.read1():
                    server.sendall(data)
            with contextlib.suppress(OSError):
                server.shutdown(socket.SHUT_WR)

        threading.Thread(target=upstream, daemon=True).start()
        with server:
            while data := server.recv(65536):
                self.wfile.write(data)
        self.connection.shutdown(socket.SHUT_RDWR)


def connect(host, port):
    if host not in ("127.0.0.1", "localhost"):
        raise OSError(f"{host} is not loopback")
    return socket.create_connection(("127.0.0.1", port))
