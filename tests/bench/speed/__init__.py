"""The parts of `tests/bench/run` (`docs/SPEED.md`)."""
