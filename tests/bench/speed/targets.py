"""The targets of speed, each with its figure and verdict."""
from speed import rows, sets

CONNECTIONS = 64
# The highest ratios of processor time to `GET /`.
RATIOS = [("10k", "by-id", 2), ("10k", "latest", 2), ("10k", "already-there", 3), ("10k", "check", 5),
          ("empty", "new-subject", 15), ("100k", "new-subject", 30)]
# "As cheap" allows for the noise of two short samples.
AS_CHEAP = 1.2
ROWS = [*dict.fromkeys(row for _, row, _ in RATIOS), "new-version-1", "new-version-10000", "start"]


def target(what, figure, limit, bound="at most"):
    verdict = "not measured"
    if figure is not None:
        verdict = "met" if (figure <= limit if bound == "at most" else figure >= limit) else "NOT MET"
    return {"what": what, "limit": "{} {:,}".format(bound, limit), "figure": figure, "verdict": verdict}


def new_schemas(name, per_second, sync_ms):
    found = target("new schemas/s; " + sets.TITLES[name], per_second, 5000, "at least")
    return found if sync_ms < 1 else {**found, "verdict": "left out: a sync takes %.1f ms" % sync_ms}


def judge(results, server):
    cells = {(cell["set"], cell["row"]): cell for cell in results["rows"]
             if (cell["server"], cell["connections"]) == (server, CONNECTIONS)}

    def figure(name, row, column="ratio"):
        return cells.get((name, row), {}).get(column)

    first, last = figure("busy", "new-version-1"), figure("busy", "new-version-10000")
    start = next((start for start in results["starts"] if start["server"] == server), {})
    return [
        *(target("%s, × floor; %s" % (rows.TITLES[row], sets.TITLES[name]), figure(name, row), most) for name, row, most in RATIOS),
        *(new_schemas(name, figure(name, "new-subject", "per_second"), results["sync_ms"]) for name in ("empty", "10k")),
        target("new version at 10,000, × new version at 1", first and last and last / first, AS_CHEAP),
        target("start to first answer, ms; 100,000 subjects", start.get("first_answer_ms"), 8),
        target("resident memory 5 s after that start, MB", start.get("resident_mb"), 12),
    ]
