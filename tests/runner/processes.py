"""Runs a command so that none of its processes outlives an interruption."""
from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Sequence
from typing import Any


def family(pid: int) -> list[int]:
    """Returns a process and its descendants. Some tests start a process group of their own, so the group is not enough."""
    table = [line.split() for line in subprocess.check_output(["ps", "-A", "-o", "pid=", "-o", "ppid="], text=True).splitlines()]
    found = [pid]
    for parent in found:
        found.extend(int(child) for child, its_parent in table if int(its_parent) == parent)
    return found


def end(pid: int, first: signal.Signals) -> None:
    """Ends a process and all that it has started."""
    processes = family(pid)
    for number, pause in ((first, 1), (signal.SIGKILL, 0)):
        for process in processes:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, number)
        time.sleep(pause)


def call(words: Sequence[object], stop_signal: signal.Signals = signal.SIGTERM, **options: Any) -> int:
    """Returns the exit status of a command. If the wait is interrupted, as by a time limit, its processes get `stop_signal`."""
    with subprocess.Popen([str(word) for word in words], **options) as process:
        try:
            return process.wait()
        except BaseException:
            end(process.pid, stop_signal)
            raise
