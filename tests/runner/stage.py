"""What a stage is, and which of its steps a run has."""
import enum
from collections.abc import Sequence
from dataclasses import dataclass, replace

# The exit status of a step that lacks a tool or its data.
LEFT_OUT = 77


class Size(enum.Enum):
    """How much a run does."""

    QUICK = enum.auto()
    DEFAULT = enum.auto()
    # What CI runs after the default run.
    REST = enum.auto()
    LONG = enum.auto()
    LONG_ONLY = enum.auto()


@dataclass(frozen=True)
class Stage:
    """Steps are commands of bash, run in the root of the repository. A step that fails does not stop the next one."""

    name: str
    # Steps of every run that has the stage.
    steps: Sequence[str] = ()
    # Steps of a run that is not long: a part of what `long` does.
    sample: Sequence[str] = ()
    # What the long run adds.
    long: Sequence[str] = ()
    # Names from tools.py, which are installed first.
    tools: Sequence[str] = ()
    # Stages that must have passed. They stand earlier in the table.
    needs: Sequence[str] = ()
    # It holds the lock of cargo's target folder, or all processors. Such stages run in the order of the table, one at a time.
    compiles: bool = False
    # Its steps fetch packages, so they get the environment of installers, as those of a compilation do.
    downloads: bool = False
    # Its long steps judge times, so nothing runs beside them.
    timed: bool = False
    # In a long run, it gets this many times the usual time limit.
    limit_factor: int = 1
    # It is a part of `--quick`.
    quick: bool = False
    # It is a part of the default run, so it needs only Rust, a C compiler and Python.
    core: bool = False
    # What its name and commands do not make plain. `--list` shows it.
    note: str = ""

    def sized(self, size: Size) -> "Stage":
        """Returns the stage with only the steps of such a run."""
        is_long = size in (Size.LONG, Size.LONG_ONLY)
        usual = [] if size is Size.LONG_ONLY else self.steps
        if is_long:
            return replace(self, steps=[*usual, *self.long])
        return replace(self, steps=[*usual, *self.sample], timed=False, limit_factor=1)


def plan(table: Sequence[Stage], size: Size, names: Sequence[str]) -> list[Stage]:
    """Returns the stages of a run with all that they need, in the order of the table."""
    def is_chosen(stage: Stage) -> bool:
        if names:
            return stage.name in names
        if size is Size.QUICK:
            return stage.quick
        if size is Size.DEFAULT:
            return stage.core
        return bool(stage.sized(size).steps) and not (size is Size.REST and stage.core)

    chosen: list[Stage] = []
    needed: set[str] = set()
    for stage in reversed(table):
        if is_chosen(stage) or stage.name in needed:
            # A stage that is named or needed runs, also if it has no step of this size.
            chosen.append(stage.sized(size) if stage.sized(size).steps else stage.sized(Size.LONG))
            needed.update(stage.needs)
    return chosen[::-1]


def part_of(names: Sequence[str], number: int, parts: int) -> list[str]:
    """Deals the stages out in turn, because slow ones stand together in the table. The first part is number 1."""
    return list(names[number - 1::parts])
