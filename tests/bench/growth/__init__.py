"""The parts of `scaling.py`, the benchmark of how each command and page grows with the registry."""
