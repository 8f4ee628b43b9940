"""Decides which stages run at the same time."""
from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait

from execute import Outcome, Verdict
from stage import Stage


def next_stage(waiting: Sequence[Stage], running: Collection[Stage], ended: Collection[str], slots: int) -> Stage | None:
    """Returns the stage to start now. Most stages wait for a compilation, so one of these runs whenever it can."""
    if any(stage.timed for stage in running):
        return None
    ready = [stage for stage in waiting if all(need in ended for need in stage.needs)]
    compilation = next((stage for stage in waiting if stage.compiles), None)
    if compilation in ready and not any(stage.compiles for stage in running):
        return compilation
    ready = [stage for stage in ready if not stage.compiles]
    if len(running) >= slots:
        return None
    untimed = next((stage for stage in ready if not stage.timed), None)
    return untimed or (None if running else next(iter(ready), None))


def not_run(needs: Mapping[str, Outcome]) -> Outcome:
    """Returns the outcome of a stage whose needs have not passed. What is left out passes on its reason, which has the cure."""
    for name, outcome in needs.items():
        if outcome.verdict is Verdict.FAILED:
            return Outcome(Verdict.FAILED, reason=f"not run, since stage {name} has not passed")
    return Outcome(Verdict.LEFT_OUT, reason=next(iter(needs.values())).reason)


def run_all(stages: Sequence[Stage], slots: int, run: Callable[[Stage], Outcome], stop: Callable[[], None]) -> dict[str, Outcome]:
    """Runs every stage whose needs have passed. Calls `stop` if it is interrupted."""
    waiting = list(stages)
    running: dict[Future[Outcome], Stage] = {}
    ended: dict[str, Outcome] = {}
    with ThreadPoolExecutor(slots + 1) as threads:
        try:
            while waiting or running:
                while stage := next_stage(waiting, running.values(), ended, slots):
                    waiting.remove(stage)
                    if broken := [need for need in stage.needs if ended[need].verdict is not Verdict.PASSED]:
                        ended[stage.name] = not_run({need: ended[need] for need in broken})
                    else:
                        running[threads.submit(run, stage)] = stage
                for done in wait(running, return_when=FIRST_COMPLETED).done:
                    ended[running.pop(done).name] = done.result()
        finally:
            stop()
    return {stage.name: ended[stage.name] for stage in stages}
