"""A data folder, the process that serves it, and its use of memory and disk."""
import os
import sys
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from serve.process import Serve
from serve.http_client import Http
from trips import TRACED, Trace


def say(text):
    """Prints progress, apart from the figures."""
    print("%s  %s" % (time.strftime("%H:%M:%S"), text), file=sys.stderr, flush=True)


class Bench:
    def __init__(self, data, log):
        self.data, self.log, self.server = data, log, None

    def start(self, traced=False):
        """Restarts the process; returns the milliseconds until it was ready."""
        env = {**TRACED, "REGISTRAR_RESPONSE_CACHE_BYTES": "0"} if traced else {}
        log = open(self.log, "wb") if traced else None
        self.server = Serve("--listen", "127.0.0.1:0", "--data", self.data, env=env, log=log)
        return self.server.ready_ms

    def stop(self):
        self.server.stop()
        self.server.process.stdout.close()

    def restart(self):
        self.stop()
        return self.start()

    def traced(self):
        """Restarts the process with a log of its calls; returns a client and the log."""
        self.stop()
        self.start(traced=True)
        return self.client(), Trace(self.log)

    def url(self):
        return self.server.url

    def client(self):
        return Http(self.server.url, timeout=600)

    def memory(self):
        """Resident memory now and at its highest, in MB."""
        return self.server.memory()

    def megabytes(self):
        return sum(path.stat().st_size for path in Path(self.data).iterdir()) / 1e6


def machine():
    """Describes the machine: processors, and how many processes wanted to run."""
    return "%d processors, %.1f runnable processes" % (os.cpu_count(), os.getloadavg()[0])
