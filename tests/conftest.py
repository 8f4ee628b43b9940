"""The fixtures of all folders: the program that REGISTRAR_BIN names, servers on loopback, and the adapters that start scripts."""
import contextlib
import os
import socket
import subprocess
import sys
import threading

import pytest
import yaml

from conformance.ministack.certificates import certificate
from serve.paths import ROOT, SHARED
from serve.process import Serve, binary, clean_env
from serve.stub import Stub
from support.adapters import command, rust_test, script  # noqa: F401
from support.made_up import MADE_UP_AWS


@pytest.fixture(autouse=True)
def plain_yaml():
    """Undoes what SAM's `yaml_parse` has added to the shared loader, so that `safe_load` does not depend on earlier tests."""
    for name in {"yaml_constructors", "yaml_multi_constructors"} & set(vars(yaml.SafeLoader)):
        delattr(yaml.SafeLoader, name)


@pytest.fixture
def serve():
    """Starts `registrar serve` on a free port, in memory unless the flags name data. It ends with the test."""
    with contextlib.ExitStack() as running:

        def start(*flags, env=None, listen="127.0.0.1:0", **more):
            flags = [str(flag) for flag in flags]
            place = [] if {"--data", "--table", "--in-memory"} & set(flags) else ["--in-memory"]
            return running.enter_context(Serve("--listen", listen, *place, *flags, env=MADE_UP_AWS | (env or {}), **more))

        yield start


@pytest.fixture
def stub():
    """Starts a server that sends the `Response` of `answer(request)`. It ends with the test."""
    with contextlib.ExitStack() as running:
        yield lambda answer, tls=None: running.enter_context(Stub(answer, tls))


@pytest.fixture(scope="module")
def tls():
    """The file of a certificate for 127.0.0.1, and the context of a server that shows it."""
    return certificate("proxied")


@pytest.fixture
def start():
    """Lets a server of `socketserver` serve until the test ends."""
    with contextlib.ExitStack() as running:

        def started(server):
            running.enter_context(server)
            threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
            running.callback(server.shutdown)
            return server

        yield started


@pytest.fixture
def no_inherited_proxy(monkeypatch):
    """The runner exempts loopback from proxies, which a test of proxies must undo."""
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


@pytest.fixture
def closed():
    """An address that refuses connections."""
    with socket.socket() as own:
        own.bind(("127.0.0.1", 0))
        yield f"127.0.0.1:{own.getsockname()[1]}"


@pytest.fixture
def registrar(tmp_path):
    """Runs a command in the test's own folder, which is also its home, and returns the finished process. `None` unsets a variable."""

    def run(*words, env=None, input=""):
        environment = clean_env(MADE_UP_AWS | {"HOME": str(tmp_path)} | (env or {}))
        environment = {name: value for name, value in environment.items() if value is not None}
        line = [os.path.abspath(binary()), *map(str, words)]
        return subprocess.run(line, cwd=tmp_path, env=environment, input=input, capture_output=True, text=True, timeout=300)

    return run


@pytest.fixture
def online(serve, registrar):
    """Runs commands against one new server, whose address is `online.url`."""

    def run(*words, **more):
        return registrar(*words, env={"SCHEMA_REGISTRY_URL": run.url}, **more)

    run.url = serve().url
    return run


@pytest.fixture(scope="session")
def shared():
    """The folder of reference data. A test that needs it is left out, and says so, if it is absent."""
    if not (SHARED / "real").is_dir():
        pytest.skip(f"left out: there is no {SHARED}")
    return SHARED


@pytest.fixture(scope="session")
def dynamodb():
    """The URL of moto's DynamoDB on loopback. Give each test a table of its own."""
    line = [sys.executable, ROOT / "tests/conformance/moto/server.py"]
    with subprocess.Popen(line, env=clean_env(MADE_UP_AWS), stdout=subprocess.PIPE, text=True) as server:
        try:
            yield f"http://127.0.0.1:{int(server.stdout.readline())}"
        finally:
            server.kill()
