"""The access matrix over `serve` with a table of ministack: `tests/run --long aws -k ministack`."""
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))
from conformance import engine

if __name__ == "__main__":
    with engine.servers(Path(__file__).resolve().parent) as endpoints:
        status, lines = engine.second_opinion(endpoints, REGISTRAR_ACCESS_MATRIX="1")
    sys.exit(status or not any(line.startswith("proof: ") for line in lines))
