"""Runs the steps of one stage, with a log and a time limit."""
from __future__ import annotations

import contextlib
import enum
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TextIO

from places import ROOT, SHARED
from stage import LEFT_OUT, Stage

# A session is only the second choice, because Linux may share the processors between sessions regardless of `nice`.
OWN_GROUP: dict[str, Any] = {"process_group": 0} if sys.version_info >= (3, 11) else {"start_new_session": True}


class Verdict(enum.Enum):
    PASSED = "passed"
    FAILED = "FAILED"
    LEFT_OUT = "left out"


@dataclass
class Outcome:
    verdict: Verdict
    seconds: float = 0
    processor_seconds: float = 0
    # Why it has not passed.
    reason: str = ""


def family(pid: int) -> list[int]:
    """Returns a process and its descendants. Some tests start a process group of their own, so the group is not enough."""
    table = [line.split() for line in subprocess.check_output(["ps", "-A", "-o", "pid=", "-o", "ppid="], text=True).splitlines()]
    found = [pid]
    for parent in found:
        found.extend(int(child) for child, its_parent in table if int(its_parent) == parent)
    return found


def end(pid: int, first: signal.Signals) -> None:
    """Ends a step and all that it has started."""
    processes = family(pid)
    for number, pause in ((first, 1), (signal.SIGKILL, 0)):
        for process in processes:
            with contextlib.suppress(ProcessLookupError):
                os.kill(process, number)
        time.sleep(pause)


class Executor:
    """Runs stages, from several threads."""

    def __init__(self, logs: Path, limit: float | None, is_ci: bool) -> None:
        self.logs, self.limit, self.is_ci = logs, limit, is_ci
        self.lock = threading.Lock()
        self.running: set[int] = set()
        self.is_stopped = False

    def stop(self) -> None:
        """Ends the running steps, and lets no other begin."""
        with self.lock:
            self.is_stopped = True
            running = list(self.running)
        for pid in running:
            end(pid, signal.SIGTERM)

    def run(self, stage: Stage, of_tests: Mapping[str, str], of_installers: Mapping[str, str]) -> Outcome:
        path, began, outcome = self.logs / f"{stage.name}.log", time.monotonic(), Outcome(Verdict.PASSED)
        # A compilation cannot hang in a test, and takes long on a slow machine.
        limit = None if self.limit is None or stage.compiles else self.limit * stage.limit_factor
        deadline = None if limit is None else began + limit
        setup = ["python3 tests/runner/tools.py " + " ".join(stage.tools)] if stage.tools else []
        # Another run may remove the log meanwhile, so it is not opened again.
        with path.open("w") as log, path.open(errors="replace") as printed:
            for command in [*setup, *stage.steps]:
                env = of_installers if command in setup or stage.downloads or stage.compiles else of_tests
                status = self.step(command, stage, env, log, deadline, outcome)
                is_late = deadline is not None and time.monotonic() > deadline
                self.judge(outcome, command, status, printed.read().splitlines(), limit if is_late else None)
                if is_late or (status != 0 and command in setup):
                    break
        outcome.seconds = time.monotonic() - began
        return outcome

    def step(self, command: str, stage: Stage, env: Mapping[str, str], log: TextIO, deadline: float | None, outcome: Outcome) -> int:
        """Returns the exit status, and adds the processor time to the outcome."""
        print(f"$ {command}", file=log, flush=True)
        # The tests beside a compilation have time-outs, so they come first.
        words = [*(["nice"] if stage.compiles else []), "bash", "-o", "pipefail", "-c", "ulimit -c 0; " + command]
        with self.lock:
            if self.is_stopped:
                return 1
            process = subprocess.Popen(words, cwd=ROOT, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log, **OWN_GROUP)
            self.running.add(process.pid)
        # On SIGABRT Python prints its stack, which names the test that hangs.
        watch = threading.Timer((deadline or 0) - time.monotonic(), end, (process.pid, signal.SIGABRT))
        if deadline is not None:
            watch.start()
        _, status, usage = os.wait4(process.pid, 0)
        watch.cancel()
        with self.lock:
            self.running.remove(process.pid)
        process.returncode = os.waitstatus_to_exitcode(status)
        outcome.processor_seconds += usage.ru_utime + usage.ru_stime
        return process.returncode

    def judge(self, outcome: Outcome, command: str, status: int, lines: list[str], exceeded_limit: float | None) -> None:
        """A step says what it has left out in a line of its own. In CI that may only be the data beside the repository."""
        omissions = [line for line in lines if line.startswith(("left out:", "SKIPPED ["))]
        omissions = omissions or (["left out"] if status == LEFT_OUT else [])
        forbidden = [line for line in omissions if self.is_ci and str(SHARED) not in line]
        if exceeded_limit is not None:
            failure = f"has not ended after {exceeded_limit:.0f} s"
        elif forbidden:
            failure = f"must leave nothing out with CI=true, and says: {forbidden[0]}"
        else:
            failure = "" if status in (0, LEFT_OUT) else f"ended with status {status}"
        if failure:
            earlier = outcome.reason + "\n" if outcome.verdict is Verdict.FAILED else ""
            outcome.verdict = Verdict.FAILED
            outcome.reason = earlier + "\n".join([*(line[:600] for line in lines[-30:]), f"`{command}` {failure}"])
        elif omissions and outcome.verdict is not Verdict.FAILED:
            outcome.verdict = Verdict.LEFT_OUT if status == LEFT_OUT else outcome.verdict
            outcome.reason = omissions[0]
