"""A folder of registrar 0.1.0 is taken over, and a running folder is backed up.

With --make-fixture, the program under test is 0.1.0 and makes that folder.
"""
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from serve.checks import Checks
from serve.http_client import Http
from serve.paths import ROOT
from serve.process import Serve, binary

FIXTURE = ROOT / "shared/embedded/tests/fixtures/0.1.0"
ANSWERS = FIXTURE.with_name("0.1.0.json")
ANY = ("--listen", "127.0.0.1:0")
NOBODY = 65534
checks = Checks()


def record(name, doc="", of="int"):
    return {"schema": json.dumps({"type": "record", "name": name, "doc": doc, "fields": [{"name": "f", "type": of}]})}


WRITES = [
    ("POST", "/subjects/a/versions", record("A")),
    ("POST", "/subjects/a/versions", {**record("A", "größe " * 200), "metadata": {"properties": {"owner": "x"}}}),
    ("POST", "/subjects/b%2F%23/versions", {**record("B", of="A"), "references": [{"name": "A", "subject": "a", "version": 1}]}),
    ("POST", "/subjects/:.c:p/versions", {"schemaType": "PROTOBUF", "schema": 'syntax = "proto3"; message P { int32 f = 1; }'}),
    ("POST", "/subjects/j/versions", {"schemaType": "JSON", "schema": '{"type":"string"}'}),
    ("POST", "/associations", {"resourceName": "t", "resourceNamespace": "n", "resourceId": "r", "associations": [{"subject": "j"}]}),
    ("PUT", "/config", {"compatibility": "FULL"}),
    ("PUT", "/mode/j", {"mode": "READONLY"}),
    ("DELETE", "/subjects/a/versions/2", None),
]
READS = ["/schemas?deleted=true&subjectPrefix=:*:", "/subjects", "/subjects/a/versions", "/subjects/a/versions/1/referencedby",
         "/schemas/ids/2/schema", "/schemas/ids/3/versions", "/contexts", "/config", "/mode/j", "/associations/resources/r"]


def answers(client):
    return {path: client.get(path).json for path in READS}


def make_fixture():
    shutil.rmtree(FIXTURE, ignore_errors=True)
    for writes, ending in ((WRITES[:-1], Serve.stop), (WRITES[-1:], Serve.kill)):
        with Serve(*ANY, "--data", str(FIXTURE)) as server:
            client = Http(server.url)
            for write in writes:
                checks.equal(client.send(*write).status, 200, write[1])
            ANSWERS.write_text(json.dumps(answers(client), indent=1, ensure_ascii=False) + "\n")
            ending(server)


def takeover():
    with tempfile.TemporaryDirectory() as work:
        data = shutil.copytree(FIXTURE, Path(work) / "data")
        with Serve(*ANY, "--data", str(data)) as server:
            client = Http(server.url)
            checks.equal(answers(client), json.loads(ANSWERS.read_text()), "everything is answered as by 0.1.0")
            checks.equal(client.post("/subjects/n/versions", record("A")).json["id"], 1, "a known schema keeps its id")
            checks.equal(client.post("/subjects/m/versions", record("M")).json["id"], 5, "ids go on")
            server.kill()
        checks.equal((data / "format").read_text(), "registrar-data 2\n", "the format is one that 0.1.0 refuses")
        with Serve(*ANY, "--data", str(data)) as server:
            checks.equal(Http(server.url).get("/subjects/m/versions").json, [1], "it is taken over only once")


def unprivileged(work, *arguments):
    """Runs the program, as nobody if this is root. That user may not reach the program where it is built."""
    os.chmod(work, 0o777)
    return subprocess.run([shutil.copy(binary(), work), *arguments], capture_output=True, text=True, timeout=60,
                          user=NOBODY if os.geteuid() == 0 else None)


def read_only_old_folder():
    with tempfile.TemporaryDirectory() as work:
        data = shutil.copytree(FIXTURE, Path(work) / "data")
        for path in [*data.iterdir(), data]:
            path.chmod(0o555)
        ended = unprivileged(work, "serve", *ANY, "--data", data)
        checks.true(ended.returncode == 1 and "once with write permission" in ended.stderr,
                    "a read-only start says what to do", ended.stderr)
        data.chmod(0o755)


def backup_beside_writers():
    acknowledged, done, progress = {}, threading.Event(), threading.Semaphore(0)

    def write(url, writer):
        client = Http(url)
        for name in ("W%d_%d" % (writer, number) for number in range(2_000) if not done.is_set()):
            acknowledged[name] = client.post("/subjects/%s/versions" % name, record(name)).json["id"]
            progress.release()

    with tempfile.TemporaryDirectory() as work, Serve(*ANY, "--data", work + "/data") as server:
        # A folder is private until its owner lets the user of the backup read it.
        for path in [Path(work, "data"), *Path(work, "data").iterdir()]:
            path.chmod(0o755 if path.is_dir() else 0o644)
        with ThreadPoolExecutor() as pool:
            writers = [pool.submit(write, server.url, writer) for writer in range(4)]
            checks.true(all(progress.acquire(timeout=60) for _ in range(200)), "writers are at work")
            before = dict(acknowledged)
            copied = unprivileged(work, "backup", "--data", work + "/data", work + "/copy")
            done.set()
        checks.equal([writer.exception() for writer in writers], [None] * 4, "no write fails during a backup")
        checks.true(copied.returncode == 0 and "items copied" in copied.stdout, "a running folder is copied", copied.stderr)
        with Serve(*ANY, "--data", work + "/copy", env={"REGISTRAR_ID_RANGE": "1000000-2000000"}) as restored:
            client = Http(restored.url)
            ids = {name: client.post("/subjects/" + name, record(name)).json["id"] for name in client.get("/subjects").json}
            checks.true(before.items() <= ids.items() <= acknowledged.items(), "the copy has all that was acknowledged before")
            checks.true(all(client.get("/schemas/ids/%d" % id).json["subject"] == name for name, id in ids.items()),
                        "each registration in it is whole")
            checks.true(client.post("/subjects/n/versions", record("N")).json["id"] > max(ids.values()), "its ids go on")


if sys.argv[1:] == ["--make-fixture"]:
    checks.run(make_fixture)
else:
    checks.run(takeover, read_only_old_folder, backup_beside_writers)
checks.finish("folders")
