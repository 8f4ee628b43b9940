"""`serve` starts on a full disk, answers reads, says so, and takes writes once there is room. A limit on file sizes stands for the disk."""
import json
import resource
import subprocess
import sys

import pytest

from serve.process import binary
from support.registry import Registry, record

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="left out: the limit of a running process is changed with prlimit")

FULL = "the disk of the data folder is full"
WITHOUT_ROOM = ["sh", "-c", 'ulimit -S -f 0 && exec "$0" "$@"']
SETTINGS = {"REGISTRAR_CHANGES": "true", "REGISTRAR_USAGE": "true", "REGISTRAR_ID_RANGE": "1-1000"}


def limit(server, size):
    resource.prlimit(server.process.pid, resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))


@pytest.mark.parametrize("settings", [{}, SETTINGS], ids=["plain", "with settings that are stored"])
@pytest.mark.parametrize("ending", ["stop", "kill"])
def test_a_server_starts_on_a_full_disk_and_recovers(serve, registrar, tmp_path, ending, settings):
    first = serve("--data", tmp_path / "data", env=settings)
    known = Registry(first.url).register("a", record("A"))["id"]
    getattr(first, ending)()

    server = serve("--data", tmp_path / "data", env=settings, command=[*WITHOUT_ROOM, binary()])
    registry = Registry(server.url)
    assert registry.get("/subjects") == ["a"] and registry.register("a", record("A"))["id"] == known
    assert "Subjects" in registry.page("subjects")
    status, refusal = registry.ask("POST", "/subjects/b/versions", {"schema": json.dumps(record("B"))})
    assert status == 500 and refusal["message"].endswith(FULL)
    assert registry.get("/ready") == {"status": "degraded", "problem": FULL}
    for done in registrar("health", "--url", server.url), registrar("doctor", server.url):
        assert done.returncode == 6 and FULL in done.stdout + done.stderr, done

    limit(server, resource.RLIM_INFINITY)
    assert registry.get("/ready") == {"status": "UP"} and registrar("health", "--url", server.url).stdout == "healthy\n"
    assert registry.register("b", record("B"))["id"] > known and registry.get("/subjects") == ["a", "b"]
    server.kill()
    assert Registry(serve("--data", tmp_path / "data").url).get("/subjects") == ["a", "b"]


def test_a_new_id_range_that_cannot_be_stored_keeps_the_server_from_starting(serve, tmp_path):
    serve("--data", tmp_path / "data").stop()
    done = subprocess.run([*WITHOUT_ROOM, binary(), "serve", "--listen", "127.0.0.1:0", "--data", tmp_path / "data"],
                          env={"REGISTRAR_ID_RANGE": "1-1000"}, capture_output=True, text=True, timeout=120)
    assert done.returncode == 1 and FULL in done.stderr, done


def test_a_server_that_has_started_on_a_full_disk_is_backed_up(serve, registrar, tmp_path):
    first = serve("--data", tmp_path / "data")
    Registry(first.url).register("a", record("A"))
    first.stop()
    serve("--data", tmp_path / "data", command=[*WITHOUT_ROOM, binary()])
    assert registrar("backup", "--data", "data", "copy").returncode == 0
    assert Registry(serve("--data", tmp_path / "copy").url).get("/subjects") == ["a"]


def test_a_disk_that_fills_up_under_a_running_server_is_reported(serve, registrar, tmp_path):
    server = serve("--data", tmp_path / "data")
    limit(server, 0)
    done = registrar("health", "--url", server.url)
    assert done.returncode == 6 and FULL in done.stderr and Registry(server.url).ask("GET", "/ready")[0] == 200
