"""Peak memory and processor time of `registrar infer` for more and more samples (REGISTRAR_BIN, or the release build).

    tests/.venv/bin/python tests/bench/infer.py [MEGABYTES...]
"""
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from serve.process import binary, clean_env

SAMPLE = '{"id": 21, "note": "rush", "paid": true, "lines": [{"sku": "a", "price": 1.5}]}\n'


def measure(samples: Path) -> tuple[float, float]:
    """Returns peak memory in MB, and seconds of processor time."""
    with subprocess.Popen([binary(), "infer", samples], env=clean_env(), stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit("infer failed")
    return usage.ru_maxrss / 1024, usage.ru_utime + usage.ru_stime


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        samples = Path(folder, "samples.jsonl")
        for megabytes in map(int, sys.argv[1:] or ["2", "21", "210"]):
            with samples.open("w") as file:
                file.writelines(SAMPLE for _ in range(megabytes * 1_000_000 // len(SAMPLE)))
            peak, seconds = measure(samples)
            print(f"infer, {megabytes} MB of samples: peak memory {peak:.0f} MB, {seconds:.2f} s of processor time")


if __name__ == "__main__":
    main()
