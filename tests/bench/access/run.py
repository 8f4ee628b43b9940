"""Measures the processor time that authentication, rights and audit cost in `registrar serve`: `docs/reference/performance.md`.

Prints tables. A wrong answer fails the run, and so does a viewer's list that costs more than twice an administrator's.
"""
import argparse
import contextlib
import os
import sys
import tempfile
from pathlib import Path

sys.path[:1] = map(str, Path(__file__).resolve().parents[1:3])
from access import lists, methods, overhead
from bench import machine
from serve.paths import ROOT
from serve.process import binary
from speed.sample import generator

PARTS = {"methods": methods, "overhead": overhead, "lists": lists}


def arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--only", nargs="+", choices=PARTS, default=list(PARTS), help="run only these parts")
    add("--before", metavar="BIN", type=os.path.abspath, help="also measure this older program, without credentials")
    add("--repeats", type=int, default=9, help="samples for a median; default 9")
    add("--subjects", type=int, default=100_000, help="for the lists; default 100,000")
    return parser.parse_args()


def main():
    options = arguments()
    # Both programs are found before a part changes the working folder.
    os.environ.update(REGISTRAR_BIN=os.path.abspath(binary()))
    generator()
    target = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")
    target.mkdir(exist_ok=True)
    print("%s. Medians of %d samples." % (machine(), options.repeats))
    for part in options.only:
        with tempfile.TemporaryDirectory(dir=target) as work, contextlib.chdir(work), contextlib.ExitStack() as cleanup:
            for line in PARTS[part].measure(options, cleanup):
                print(line, flush=True)


if __name__ == "__main__":
    main()
