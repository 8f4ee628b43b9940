"""Runs a program as a person does: with stdout and stderr on a terminal."""
import contextlib
import os
import pty
import subprocess
import tempfile
import threading
import tty
from collections.abc import Iterator
from pathlib import Path
from typing import IO

from serve.process import binary, clean_env


@contextlib.contextmanager
def terminal(log: IO[bytes]) -> Iterator[int]:
    """Yields a terminal whose output goes to `log`. The programs that have it must end within the block."""
    ours, theirs = pty.openpty()
    tty.setraw(theirs)

    def copy() -> None:
        # Reading fails once all programs have closed the terminal.
        with contextlib.suppress(OSError):
            while more := os.read(ours, 65536):
                log.write(more)

    reader = threading.Thread(target=copy)
    reader.start()
    try:
        yield theirs
    finally:
        os.close(theirs)
        reader.join()
        os.close(ours)


def on_terminal(*words: str, env: dict[str, str], cwd: Path | None = None) -> tuple[int, str]:
    """Returns the exit status of a command of registrar, and what it shows."""
    with tempfile.TemporaryFile() as log:
        with terminal(log) as screen:
            status = subprocess.call([os.path.abspath(binary()), *words], env=clean_env(env), cwd=cwd, stdin=subprocess.DEVNULL,
                                     stdout=screen, stderr=screen, timeout=300)
        log.seek(0)
        return status, log.read().decode()
