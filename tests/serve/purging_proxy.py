"""A proxy on loopback whose idle connections can be killed without the client noticing, as Lambda or a NAT gateway does."""
import contextlib
import socket
import struct
import time
from typing import Literal

from serve.stub import Handler, Request, Response, Stub, forward

Death = Literal["reset", "close", "silence"]


class PurgingProxy(Stub):
    """A purged connection fails when it is next used. A new one always works."""

    def __init__(self, upstream: str) -> None:
        super().__init__(self.pass_on)
        self.RequestHandlerClass = PurgeableHandler
        self.upstream = upstream
        self.replayed: dict[bytes, Response] | None = None
        self.connections: set[PurgeableHandler] = set()

    def pass_on(self, request: Request) -> Response:
        replayed = self.replayed
        if replayed is not None and request.body in replayed:
            time.sleep(0.1)
            return replayed[request.body]
        forwarded = forward(self.upstream, request)
        response = Response(forwarded.body, forwarded.status)
        if replayed is not None:
            replayed[request.body] = response
        return response

    def replay_until_purge(self) -> None:
        """Repeated calls then take 100 ms: long enough to overlap, but not so long that a client gives up its connections."""
        self.replayed = {}

    def purge(self, death: Death) -> int:
        """Returns the number of connections."""
        connections = list(self.connections)
        for connection in connections:
            connection.death = death
        self.replayed = None
        return len(connections)


class PurgeableHandler(Handler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: PurgingProxy
    death: Death | None = None

    def handle(self) -> None:
        self.server.connections.add(self)
        with contextlib.suppress(OSError):
            super().handle()
        self.server.connections.discard(self)

    def do_POST(self) -> None:
        if self.death is None:
            super().do_POST()
            return
        self.close_connection = True
        if self.death == "silence":
            self.rfile.read()
        elif self.death == "reset":
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            self.connection.close()
