"""Clients that are slow, that stop half-way, and that do not read."""
import json
import select
import socket

from serve.raw_http import Closed, Wire, request

BODY = b'{"schema":"\\"int\\""}'
PARTIAL = [
    ("half a line", b"GET /subj"),
    ("half of the headers", b"GET /subjects HTTP/1.1\r\nHost: x\r\nX-A: b"),
    ("nothing", b""),
    ("no body", request("POST", "/subjects/slow", b"", [("Content-Length", "1000")])),
    ("half a body", request("POST", "/subjects/slow", BODY[:5], [("Content-Length", "1000")])),
    ("half a body of 10 MB", request("POST", "/subjects/slow", b" " * 5_000_000, [("Content-Length", "10000000")])),
    ("half a chunk", request("POST", "/subjects/slow", b"ff\r\n{", [("Transfer-Encoding", "chunked")])),
]


def open_many(address, count):
    """This many connections, each with a part of a request."""
    wires = []
    for n in range(count):
        wire = Wire(address)
        # Only a few have 10 MB, because this process holds what it sends.
        what, data = PARTIAL[n % len(PARTIAL)] if n < 40 else PARTIAL[n % 5]
        wire.socket.settimeout(1)
        try:
            wire.socket.sendall(data)
        except OSError:
            pass
        wires.append(wire)
    return wires


def drip(wires, wait):
    """Sends a byte on each connection, again and again until `wait` ends."""
    while not wait():
        for wire in wires:
            try:
                wire.socket.send(b"a")
            except OSError:
                pass


def said(wire):
    """The status that the server has sent so far, if any."""
    ready, _, _ = select.select([wire.socket], [], [], 0)
    if not ready:
        return None
    try:
        return wire.answer()[0]
    except (Closed, OSError):
        return None


def ended(wire):
    """What the server sends before it ends the connection: status, code and message, or "closed"."""
    # Far above the second that the server is set to, and below its defaults.
    wire.socket.settimeout(20)
    try:
        status, _, body = wire.answer()
        made = json.loads(body)
        return status, made["error_code"], made["message"]
    except Closed:
        return "closed"


def not_reading(address, path, count):
    """Connections that ask for large answers and do not read them."""
    wires = []
    for _ in range(count):
        wire = Wire(address)
        wire.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        wire.send(request("GET", path) * 20)
        wires.append(wire)
    return wires
