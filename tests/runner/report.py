"""What a run prints: a line when a stage starts, a line when it ends, and a summary."""
import textwrap
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path

from execute import Outcome, Verdict
from stage import Stage


class Report:
    """Stages report from several threads. Each line is flushed, so that a pipe or a CI log shows it at once."""

    def __init__(self, logs: Path) -> None:
        self.logs = logs
        self.began = time.monotonic()
        self.lock = threading.Lock()
        (logs / "progress").write_text("")

    def elapsed(self) -> str:
        minutes, seconds = divmod(round(time.monotonic() - self.began), 60)
        return f"{minutes}:{seconds:02}"

    def print_progress(self, stage: Stage, text: str) -> None:
        line = f"{self.elapsed():>6} {stage.name:<24} {text}"
        with self.lock, (self.logs / "progress").open("a") as progress:
            print(line, file=progress)
            print(line, flush=True)

    def print_start(self, stage: Stage) -> None:
        self.print_progress(stage, "started; it compiles, which can take many minutes" if stage.compiles else "started")

    def print_end(self, stage: Stage, outcome: Outcome) -> None:
        self.print_progress(stage, f"{outcome.verdict.value} after {outcome.seconds:.0f} s ({outcome.processor_seconds:.0f} s of CPU time)")

    def write_coverage(self, outcomes: Mapping[str, Outcome]) -> None:
        """Collects the lines in which the simulations say how much they have tried."""
        logs = [self.logs / f"{name}.log" for name in outcomes]
        lines = [line for log in logs if log.exists() for line in log.read_text(errors="replace").splitlines() if line.startswith("proof: ")]
        (self.logs / "coverage").write_text("".join(line.removeprefix("proof: ") + "\n" for line in lines))

    def print_left_out(self, outcomes: Mapping[str, Outcome]) -> None:
        """One missing tool can leave out many stages, so each reason is printed once."""
        left_out = {name: outcome.reason for name, outcome in outcomes.items() if outcome.verdict is Verdict.LEFT_OUT}
        for reason in dict.fromkeys(left_out.values()):
            print(f"\n== {', '.join(name for name in left_out if left_out[name] == reason)}: {Verdict.LEFT_OUT.value}\n{reason}")

    def print_summary(self, outcomes: Mapping[str, Outcome], notes: Sequence[str]) -> None:
        self.write_coverage(outcomes)
        # A CI log may be cut to its end, so the failures are printed last.
        for name, outcome in outcomes.items():
            if outcome.reason and outcome.verdict is not Verdict.LEFT_OUT:
                print(f"\n== {name}: {outcome.verdict.value} ({self.logs / name}.log)\n{outcome.reason}")
        self.print_left_out(outcomes)

        processor_seconds = sum(outcome.processor_seconds for outcome in outcomes.values())
        print(f"\nThe run took {self.elapsed()} minutes, and {processor_seconds:.0f} s of CPU time. Its logs are in {self.logs}.")
        for note in notes:
            print(textwrap.fill(note, 120, break_on_hyphens=False))
        names = {verdict: [name for name, outcome in outcomes.items() if outcome.verdict is verdict] for verdict in Verdict}
        if names[Verdict.FAILED]:
            print("These stages failed:", *names[Verdict.FAILED])
        skipped = f", {len(names[Verdict.LEFT_OUT])} skipped" if names[Verdict.LEFT_OUT] else ""
        print(f"{len(names[Verdict.PASSED])} passed, {len(names[Verdict.FAILED])} failed{skipped}")
