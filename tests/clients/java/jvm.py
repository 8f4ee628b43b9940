"""Java programs with the jars that `tests/runner/tools.py` has fetched, and a closed registry for them."""
import contextlib
import os
import subprocess
from pathlib import Path

from serve.http_client import Http
from serve.paths import TARGET
from serve.process import Serve

HERE = Path(__file__).resolve().parent
JARS = TARGET / "jars"
ANY_PORT = ("--in-memory", "--listen", "127.0.0.1:0")
SECONDS = 600


def java(jars, *words, heap="256m"):
    """`jars` names folders, with spaces between. These programs run briefly, so the second compiler would only cost time."""
    path = os.pathsep.join(f"{JARS / name}/*" for name in jars.split())
    return ["java", f"-Xmx{heap}", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dfile.encoding=UTF-8", "-cp", path, *words]


def output(*command, **options):
    ended = subprocess.run(command, capture_output=True, timeout=SECONDS, **options)
    assert ended.returncode == 0, (ended.stdout + ended.stderr).decode(errors="replace")[-5000:]
    return ended.stdout


@contextlib.contextmanager
def closed_registry(role, **settings):
    """Yields the URL, and `ID:SECRET` of a key with this role."""
    env = {"REGISTRAR_PROXIES": "127.0.0.1", "REGISTRAR_GRANTS": '{"proxy:admin": ["administrator"]}', **settings}
    with Serve(*ANY_PORT, env=env) as server:
        key = Http(server.url).post("/x/keys", {"principal": "app", "roles": [role]}, headers={"X-Forwarded-User": "admin"}).json["key"]
        yield server.url, ":".join(key.split("_")[1:])
