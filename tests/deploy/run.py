"""Runs the assertions on the transformed templates, for each variant: `tests/run aws -k templates`.

REGISTRAR_TEMPLATES names another folder with template.yaml, infra/ and samconfig.toml, such as those of an older release.
With `--first-variant` each assertion runs only for the first of its variants.
"""
import os
import sys
import traceback
from pathlib import Path

# The translator asks for a region, and for nothing else of AWS.
os.environ["AWS_DEFAULT_REGION"] = "us-east-1"
sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from deploy import access, api_body, build, bursts, changes, commands, feed, fronts, functions, keks, lint, monitoring, new_account, pages, parameters, routes, table
from serve.checks import Checks


def main():
    checks = Checks()
    for module in (changes, commands, table, keks, api_body, functions, monitoring, fronts, access, routes, pages, feed, bursts, parameters, lint,
                   new_account, build):
        for name, test in vars(module).items():
            for variant in getattr(test, "variants", ())[:1 if "--first-variant" in sys.argv else None]:
                failure = ""
                try:
                    test(variant)
                except Exception as error:
                    failure = "line %d: %.300r" % (traceback.extract_tb(error.__traceback__)[1].lineno, error)
                checks.true(not failure, "%s, %s: %s" % (module.__name__, variant, name.replace("_", " ")), failure)
    checks.finish("template")


if __name__ == "__main__":
    main()
