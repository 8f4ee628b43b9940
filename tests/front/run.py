"""The real functions behind a model of each front: `tests/run tests/front`. An argument selects the tests whose name has it."""
import sys
import traceback
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
from front import forgeries, keks, large_responses, messages, modes, pages, routes, services
from front.cloud import Cloud
from serve.checks import Checks


def main(wanted=""):
    checks = Checks()
    modules = (modes, forgeries, keks, large_responses, messages, pages, routes, services)
    tests = [(name, test) for module in modules for name, test in vars(module).items() if wanted in name]
    with Cloud() as cloud:
        for name, test in tests:
            for variant in getattr(test, "variants", ()):
                failure = ""
                try:
                    test(variant, cloud)
                except Exception:
                    failure = traceback.format_exc()
                checks.true(not failure, "%s: %s" % (variant, name.replace("_", " ")), failure)
    checks.finish("front")


if __name__ == "__main__":
    main(*sys.argv[1:])
