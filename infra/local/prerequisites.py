"""What start.py needs. All that is missing is named at once, before a build of many minutes."""
from __future__ import annotations

import argparse
import shutil
import subprocess
from collections.abc import Iterator

import interpreters
from processes import LOOPBACK, ROOT, Failure, can_listen

CURES = {
    "cargo": "Install Rust with rustup.",
    "cargo-lambda": "Run: pip install cargo-lambda",
    "docker": "Install Docker, or pass --watch, which needs no containers.",
    "sam": "Run: pip install aws-sam-cli",
}


def check(given: argparse.Namespace) -> str:
    """Returns the Python for the table's emulator."""
    python, problems = "", [*missing_tools(given), *unusable_flags(given)]
    try:
        python = interpreters.find(interpreters.FOR_EMULATOR)
    except interpreters.NoPython as error:
        problems.append(str(error))

    if problems:
        raise Failure("\n".join([*problems, "docs/operate/aws-local.md says what this script needs."]))
    return python


def missing_tools(given: argparse.Namespace) -> Iterator[str]:
    builds = given.watch or not given.no_build
    # With an address, SAM may use an engine that has no `docker` command.
    is_needed = {"cargo": builds or not shutil.which("registrar"), "cargo-lambda": builds, "sam": not given.watch,
                 "docker": not given.watch and not given.address}
    yield from (f"{tool} is missing. {cure}" for tool, cure in CURES.items() if is_needed[tool] and not shutil.which(tool))

    if is_needed["docker"] and shutil.which("docker") and (why := engine_failure()):
        yield f"Docker's engine does not respond: {why}\nStart it, and check that `docker version` works for your user."
    if builds and not given.watch and shutil.which("cargo-lambda") and lacks_zig():
        yield "zig is missing, with which cargo-lambda links. Run: pip install ziglang"


def engine_failure() -> str:
    try:
        done = subprocess.run(["docker", "version"], capture_output=True, text=True, timeout=60)
    except subprocess.TimeoutExpired as error:
        return str(error)
    return "" if done.returncode == 0 else done.stderr.strip() or f"status {done.returncode}"


def lacks_zig() -> bool:
    done = subprocess.run(["cargo-lambda", "lambda", "system"], cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    return "install_options" in done.stdout


def unusable_flags(given: argparse.Namespace) -> Iterator[str]:
    if given.port == 0 or not can_listen(LOOPBACK, given.port):
        yield f"Port {given.port} is in use, or not allowed. Pass --port with another."
    if given.address and not can_listen(given.address):
        yield f"{given.address} is no IPv4 address of this machine. Pass --address with another."
    if given.no_build and not given.watch and not (ROOT / ".aws-sam/local/template.yaml").exists():
        yield "There is no earlier build. Leave out --no-build."
