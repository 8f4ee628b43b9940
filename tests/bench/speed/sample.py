"""One sample of load, sent by the program in `tests/bench/generator`."""
import functools
import json
import os
import random
import statistics
import subprocess
import tempfile

from serve.http_client import MEDIA_TYPE
from serve.paths import ROOT
from speed.rows import FLOOR, filled
from speed.servers import cpu_seconds

# The seconds of a sample that ends with its last key.
UNTIL_DONE = 86400


@functools.cache
def generator():
    """Returns the program that REGISTRAR_LOAD_BIN names, or else builds the load generator."""
    if "REGISTRAR_LOAD_BIN" in os.environ:
        return os.path.abspath(os.environ["REGISTRAR_LOAD_BIN"])
    subprocess.run(["cargo", "build", "--release", "--locked", "--quiet", "-p", "registrar-load"], cwd=ROOT, check=True)
    return str(ROOT / os.environ.get("CARGO_TARGET_DIR", "target") / "release" / "registrar-load")


def head(server, request):
    headers = {**server.headers, **({"Content-Type": MEDIA_TYPE} if request.schema else {})}
    lines = ["%s %s%s HTTP/1.1" % (request.method, server.prefix, request.path), *map(": ".join, headers.items())]
    return "\r\n".join(lines) + "\r\n"


def drawn(keys, count):
    """Returns the keys of a sample of `count` requests, drawn uniformly. A sample that ended by time would send fewer requests on a
    slower run, and so meet a colder cache."""
    return random.choices(keys, k=count)


def sample(server, request, keys, order, connections, seconds=UNTIL_DONE, on_answer=None):
    """Returns the figures of a sample; a wrong answer ends the run. `order` is `random`, `once`, or `printed`, which is
    `once` with a call of `on_answer` for each key and its answer."""
    keys = list(keys)
    with tempfile.NamedTemporaryFile("w") as file:
        file.write("\n".join(keys))
        file.flush()
        body = json.dumps({"schema": request.schema}) if request.schema else ""
        command = [generator(), server.address, str(connections), str(seconds), order, file.name,
                   filled(head(server, FLOOR), keys[0]) + "\r\n", head(server, request), body, request.expected]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            return follow(process, server.pid, on_answer)


def follow(process, pid, on_answer):
    """Lets a load generator begin, and reads the server's CPU clock before and after its requests."""
    next_line(process)
    before = pid and cpu_seconds(pid)
    print(file=process.stdin, flush=True)
    while (line := next_line(process)).startswith("answer "):
        _, key, answer = line.split(" ", 2)
        on_answer(key, json.loads(answer))
    used = pid and cpu_seconds(pid) - before
    figures = json.loads(line)
    return {**figures, "per_second": figures["requests"] / figures["seconds"], "cpu_us": pid and used * 1e6 / figures["requests"]}


def next_line(process):
    line = process.stdout.readline()
    if not line:
        raise SystemExit("the run failed: the load generator ended with the error above")
    return line


def medians(samples):
    """Returns the median of each figure; `None` if the figure was not measured."""
    return {name: None if first is None else statistics.median(each[name] for each in samples)
            for name, first in samples[0].items()}
