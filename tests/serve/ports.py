"""Ports for a server that must be told its port, or that comes back at the same address."""
import socket

# Below the ports from which a kernel serves `bind` to port 0 and `connect`, so no other test gets one by chance.
PORTS = range(20_000, 32_000)
claims: list[socket.socket] = []


def reserved_port() -> int:
    """Returns a free TCP port of loopback. Until this process ends, it holds the UDP port of that number to keep other tests away."""
    for port in PORTS:
        claim = socket.socket(type=socket.SOCK_DGRAM)
        try:
            claim.bind(("127.0.0.1", port))
            with socket.socket() as probe:
                probe.bind(("127.0.0.1", port))
        except OSError:
            claim.close()
        else:
            claims.append(claim)
            return port
    raise OSError(f"no port of {PORTS} is free")


def reserved_address() -> str:
    return f"127.0.0.1:{reserved_port()}"
