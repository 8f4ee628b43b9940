"""A proxy on loopback whose idle connections can be killed without the client noticing, as Lambda or a NAT gateway does."""
import contextlib
import socket
import struct
import time
from typing import Literal

from serve.stub import Handler, Request, Response, Stub, forward

Death = Literal["reset", "close", "silence"]


class PurgingProxy(Stub):
    """A purged connection fails when it is next used. A new one always works. `delay` makes calls overlap, so that a pool grows."""

    def __init__(self, upstream: str) -> None:
        super().__init__(self.pass_on)
        self.RequestHandlerClass = PurgeableHandler
        self.upstream = upstream
        self.delay = 0.0
        self.connections: set[PurgeableHandler] = set()

    def pass_on(self, request: Request) -> Response:
        time.sleep(self.delay)
        response = forward(self.upstream, request)
        return Response(response.body, response.status)

    def purge(self, death: Death) -> int:
        """Returns the number of connections."""
        connections = list(self.connections)
        for connection in connections:
            connection.death = death
        self.delay = 0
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
