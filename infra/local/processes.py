"""The child processes of start.py, and their ports."""
from __future__ import annotations

import contextlib
import shlex
import socket
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
LOOPBACK = "127.0.0.1"
START_SECONDS = 300
STOP_SECONDS = 30


class Failure(Exception):
    """The cause and the cure with which the script ends."""


def run(command: list[str], cure: str) -> None:
    if subprocess.call(command, cwd=ROOT) != 0:
        raise Failure(f"`{shlex.join(command)}` has failed.\n{cure}")


@contextlib.contextmanager
def running(command: list[str], **options: Any) -> Iterator[subprocess.Popen[bytes]]:
    process = subprocess.Popen(command, cwd=ROOT, **options)
    try:
        yield process
    except KeyboardInterrupt:
        # Ctrl-C has reached the process too. A second signal would keep SAM from removing its containers.
        wait_for_end(process)
        raise
    finally:
        process.terminate()
        wait_for_end(process)
        process.kill()


def wait_for_end(process: subprocess.Popen[bytes]) -> None:
    with contextlib.suppress(subprocess.TimeoutExpired):
        process.wait(STOP_SECONDS)


def wait_for_port(process: subprocess.Popen[bytes], address: str, port: int, failure: str) -> None:
    end = time.monotonic() + START_SECONDS
    while process.poll() is None and time.monotonic() < end:
        with contextlib.suppress(OSError), socket.create_connection((address, port), timeout=1):
            return
        time.sleep(0.1)
    raise Failure(failure)


def free_port(address: str) -> int:
    with socket.create_server((address, 0)) as listener:
        return int(listener.getsockname()[1])


def can_listen(address: str, port: int = 0) -> bool:
    with contextlib.suppress(OSError, OverflowError), socket.create_server((address, port)):
        return True
    return False
