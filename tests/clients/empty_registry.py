"""The registry of a script that checks a client: the URL in its argument, which may have a key, or else a new `serve`."""
import contextlib
import sys
import tempfile
from types import SimpleNamespace

from serve.process import Serve


@contextlib.contextmanager
def empty_registry(checks, **settings):
    if sys.argv[1:]:
        yield SimpleNamespace(url=sys.argv[1])
        return

    with tempfile.TemporaryDirectory() as work, Serve("--listen", "127.0.0.1:0", "--data", work, env=settings) as server:
        yield server
        checks.equal(server.stop(), 0, "the server stops cleanly")
