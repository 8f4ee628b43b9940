"""Pushes a tree to a new local server twice, and prints both times. The 85 files of googleapis should take less than two seconds."""
import argparse
import subprocess
import time
from pathlib import Path

from serve.paths import SHARED
from serve.process import Serve, binary


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tree", nargs="?", type=Path, default=SHARED / "real/googleapis")
    tree = parser.parse_args().tree
    with Serve("--in-memory", "--listen", "127.0.0.1:0") as server:
        for label in ("first push", "second push"):
            began = time.monotonic()
            done = subprocess.run([binary(), "push", tree, "--url", server.url], env={}, stdout=subprocess.PIPE, text=True, check=True)
            summary = next(line for line in done.stdout.splitlines() if line.startswith("changes:"))
            print(f"{label}: {time.monotonic() - began:.2f} s ({summary})")


if __name__ == "__main__":
    main()
