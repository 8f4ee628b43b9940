"""The results as Markdown. Columns are aligned, so that a terminal shows the same tables."""
import sqlite3

from speed import rows, sets, targets

COLUMNS = {"cache": "cache", "requests": "sample",
           "per_second": "requests/s", "p50_ms": "p50 ms", "p99_ms": "p99 ms", "cpu_us": "CPU µs", "floor_us": "floor µs",
           "ratio": "× floor", "cold_trips": "trips, cold", "warm_trips": "trips, warm"}


def shown(figure):
    if figure is None:
        return "–"
    if isinstance(figure, str):
        return figure
    if isinstance(figure, (tuple, list)):
        return "%d (%d)" % tuple(figure)
    return "{:,.{}f}".format(figure, 0 if figure >= 100 else 1 if figure >= 10 else 2 if figure >= 0.1 else 3)


def table(title, heads, lines):
    if not lines:
        return []
    widths = [max(map(len, column)) for column in zip(heads, *lines)]
    rule = ["-" * widths[0], *("-" * (width - 1) + ":" for width in widths[1:])]
    aligned = ([line[0].ljust(widths[0]), *map(str.rjust, line[1:], widths[1:])] for line in (heads, rule, *lines))
    return ["", "### " + title, "", *("| %s |" % " | ".join(line) for line in aligned)]


def heading(results):
    lines = ["%(machine)s. File system %(file_system)s; a sync takes %(sync_ms).2f ms. A schema has %(schema_bytes)d bytes." % results,
             "Medians of %(repeats)d samples, whose requests the column `sample` counts. The run took %(seconds).0f s." % results]
    if "before" in results["servers"]:
        lines.append("Two figures in a cell are before → after.")
    if "url" in results["servers"]:
        lines.append("Machine and disk are those of the client. The registry was not emptied between working sets.")
    if results["shrink"] > 1:
        lines.append("**A trial: all numbers of subjects and versions are divided by %(shrink)d.**" % results)
    return lines


def set_table(results, name):
    groups = {}
    for cell in results["rows"]:
        if cell["set"] == name:
            groups.setdefault((rows.TITLES[cell["row"]], str(cell["connections"])), []).append(cell)
    lines = [[*place, *(" → ".join(shown(cell.get(column)) for cell in cells) for column in COLUMNS)]
             for place, cells in groups.items()]
    return table(sets.TITLES[name].capitalize(), ["request", "connections", *COLUMNS.values()], lines)


def sqlite_table(results):
    lines = [[cell["what"], "{:,}".format(sets.SUBJECTS[cell["set"]]), shown(cell["per_second"]), shown(cell["cpu_us"])]
             for cell in results["sqlite"] if cell["server"] == "after"]
    return table("SQLite %s alone, through Python" % sqlite3.sqlite_version, ["items", "subjects", "operations/s", "CPU µs"], lines)


def target_table(results):
    lines = [[each[-1]["what"], each[-1]["limit"], " → ".join(shown(target["figure"]) for target in each), each[-1]["verdict"]]
             for each in zip(*results["targets"].values())]
    return table("Targets, at %d connections" % targets.CONNECTIONS, ["target", "limit", "figure", "verdict"], lines)


def markdown(results):
    tables = [line for name in sets.TITLES for line in set_table(results, name)]
    return "\n".join([*heading(results), *tables, *sqlite_table(results), *target_table(results), ""])
