"""Figures beside the load: the machine, its disk, and the start of a program."""
import os
import platform
import random
import statistics
import tempfile
import time
from pathlib import Path

from bench import machine
from speed import rows

SETTLE_SECONDS = 5


def surroundings(folder):
    return {"machine": "%s, %s" % (platform.machine(), machine()), "file_system": file_system(folder), "sync_ms": sync_ms(folder),
            "schema_bytes": len(rows.filled(rows.SCHEMA, next(rows.names())))}


def file_system(folder):
    mounts = dict(line.split()[1:3] for line in Path("/proc/mounts").read_text().splitlines())
    return mounts[max(filter(folder.resolve().is_relative_to, mounts), key=len)]


def sync_ms(folder):
    """Returns the median time of appending 4 KB to a file and syncing it."""
    times = []
    with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
        for _ in range(101):
            began = time.perf_counter()
            file.write(b"x" * 4096)
            os.fsync(file.fileno())
            times.append(time.perf_counter() - began)
    return statistics.median(times) * 1000


def start(program, keys, repeats):
    """Returns the median time from starting the process to a schema by id, and the memory after the last start."""
    times = []
    for key in random.choices(keys, k=repeats):
        program.restart()
        rows.READS["by-id"].send(program.client(), key)
        times.append(time.monotonic() - program.serve.began)
    time.sleep(SETTLE_SECONDS)
    return {"first_answer_ms": statistics.median(times) * 1000, "resident_mb": program.serve.memory()[0]}
