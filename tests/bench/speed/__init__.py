"""The parts of `tests/bench/run` (`docs/reference/performance.md`)."""
