"""Runs the session of README.md against a fresh `serve`, and then the tutorial against the same one, by the rules of tests/docs/sessions.py.

    readme.py            checks
    readme.py --update   writes the outputs into README.md
"""
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from docs.sessions import check, command_of, steps_of
from serve.process import ROOT


def main():
    update = sys.argv[1:] == ["--update"]
    total, wrong = check(ROOT / "README.md", update, before=["registrar serve &"])
    readme = ["registrar serve &", *map(command_of, steps_of(ROOT / "README.md"))]
    more, more_wrong = check(ROOT / "docs/start/tutorial.md", False, before=readme)
    total, wrong = total + more, wrong + more_wrong
    print("readme: %d commands, %d with another output" % (total, wrong))
    return 0 if total and (update or not wrong) else 1


if __name__ == "__main__":
    sys.exit(main())
