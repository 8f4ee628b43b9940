"""The store's tests and the conformance cases over moto's DynamoDB: `tests/run moto`, `docs/internals/verification.md`."""
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from conformance import engine

# Areas of cases that depend on the table. The other areas test texts: formats, comparison, transport.
AREAS = ["ac", "al", "as", "cf", "ct", "dl", "fb", "im", "lk", "md", "me", "mx", "nm", "rf", "rs", "sc", "sp", "tg", "vs"]

if __name__ == "__main__":
    sys.exit(engine.run(Path(__file__).resolve().parent, ",".join(area + "-" for area in AREAS)))
