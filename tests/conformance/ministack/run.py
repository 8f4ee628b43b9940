"""The store's tests and the conformance cases over ministack's DynamoDB: `tests/run aws -k ministack`, `docs/internals/verification.md`."""
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from conformance import engine

if __name__ == "__main__":
    sys.exit(engine.run(Path(__file__).resolve().parent, "*"))
