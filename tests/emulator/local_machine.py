"""A user's machine for infra/local/start.py: a clone with the real SAM CLI and cargo-lambda, but no registrar.

Two things have stand-ins. The engine is a `docker` command and sam_without_containers.py. The compiler is a `cargo` command that
notes its arguments and delivers programs that are compiled already.
"""
import contextlib
import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

from emulator.cloud import SECONDS, Clone, program
from serve.paths import ROOT
from serve.process import binary

# As after the engine's first start, the bridge has no gateway.
BRIDGE = [{"Name": "bridge", "IPAM": {"Driver": "default", "Config": [{"Subnet": "127.17.0.0/16"}]}}]
DOCKER = f"""case "$*" in
version) ;;
"network inspect bridge") echo '{json.dumps(BRIDGE)}' ;;
*) exit 64 ;;
esac"""
CARGO = """echo "$*" >>"$CLONE/cargo.log"
case "$*" in
"lambda build "*)
    for name; do :; done
    mkdir -p "$CARGO_TARGET_DIR/lambda/$name" && cp "$CLONE/compiled/$name" "$CARGO_TARGET_DIR/lambda/$name/bootstrap" ;;
"lambda "*) exec cargo-lambda "$@" ;;
"build -p registrar-write") ;;
"run -- "*) shift 2 && exec "$CLONE/compiled/registrar" "$@" ;;
"run "*registrar-write*) exec "$CLONE/compiled/registrar-write" ;;
metadata* | -V* | --version*) exec "$REAL_CARGO" "$@" ;;
*) exit 64 ;;
esac"""
# A user's own settings, which must reach nothing.
ACCOUNT = {"AWS_PROFILE": "production", "REGISTRAR_TABLE": "production", "REGISTRAR_ACCESS": "anonymous"}
EXPORT = re.compile(r"^export SCHEMA_REGISTRY_URL=(\S+) REGISTRAR_API_KEY=(\S+)\n", re.M)


class Machine(Clone):
    def __init__(self, folder):
        super().__init__(folder)
        for name in ("cli", "shared", "tests"):
            shutil.copytree(ROOT / name, folder / name, ignore=shutil.ignore_patterns(".venv", "node_modules", "corpus", "cases"))
        for name in ("Cargo.toml", "Cargo.lock", "CargoLambda.toml"):
            shutil.copy(ROOT / name, folder)
        # cargo-lambda must not take the logs of the test for changes.
        (folder / ".gitignore").write_text((ROOT / ".gitignore").read_text() + "*.log\n")
        self.run("git", "init", "--quiet")

        (folder / "compiled").mkdir()
        (folder / "bin/registrar").rename(folder / "compiled/registrar")
        for name in ("registrar-write", "registrar-codec", "registrar-ui"):
            (folder / "compiled" / name).symlink_to(program(name))
        self.env |= {"CLONE": str(folder), "REAL_CARGO": shutil.which("cargo"), "CARGO_TARGET_DIR": str(folder / "target"),
                     "DOCKER_HOST": "unix://" + os.devnull}
        self.replace("docker", DOCKER)
        self.replace("cargo", CARGO)
        self.replace("sam", f'exec {shlex.join([sys.executable, str(ROOT / "tests/emulator/sam_without_containers.py")])} "$@"')

    def replace(self, name, script):
        path = self.folder / "bin" / name
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def cargo_calls(self, start):
        return [line for line in (self.folder / "cargo.log").read_text().splitlines() if line.startswith(start)]

    def registrar(self, registry, *words):
        url, key = registry
        return self.attempt(Path(binary()).resolve(), *words, env={"SCHEMA_REGISTRY_URL": url, "REGISTRAR_API_KEY": key})

    @contextlib.contextmanager
    def started(self, command):
        """Yields the URL and the key of the script's last line, and ends it as Ctrl-C does."""
        log = self.folder / f"{time.monotonic_ns()}.log"
        with log.open("w") as file:
            process = subprocess.Popen(command, cwd=self.folder, env=self.env | ACCOUNT, stdin=subprocess.DEVNULL, stdout=file, stderr=file,
                                       start_new_session=True, preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
        try:
            end = time.monotonic() + SECONDS
            while not (line := EXPORT.search(log.read_text())):
                assert process.poll() is None and time.monotonic() < end, log.read_text()
                time.sleep(0.2)
            time.sleep(1)
            assert log.read_text().endswith(line[0]), log.read_text()
            yield line.groups()
            os.killpg(process.pid, signal.SIGINT)
            assert process.wait(SECONDS) == 0, log.read_text()[-3000:]
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
