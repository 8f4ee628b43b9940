"""The tables of `docs/reference/cost.md`, from `prices.tsv` and the measured units on standard input: `tests/run bench`.

It fails if the page has other tables. With REGISTRAR_WRITE_COST=1 it writes them there.
"""
import csv
import json
import math
import os
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
PAGE, MARK = HERE.parents[1] / "docs/reference/cost.md", "<!-- tests/bench/cost.py writes the rest. -->\n"
PRICE_LIST = list(csv.DictReader((HERE / "prices.tsv").read_text().splitlines(), delimiter="\t"))
PRICE = {row["name"]: float(row["dollars"]) for row in PRICE_LIST}

# The page explains these assumptions.
MEMORY_GB, OWN_MS, TRIP_MS, HEADER_BYTES, HIT_RATE = 0.5, 2, 10, 600, 0.5
# The function itself logs nothing (tests/front/services.py). Lambda logs these lines, and CloudWatch adds 26 bytes to each.
PLATFORM_LINES = ["START RequestId: {id} Version: 1\n", "END RequestId: {id}\n",
                  "REPORT RequestId: {id}\tDuration: 12.00 ms\tBilled Duration: 12 ms\tMemory Size: 512 MB\tMax Memory Used: 30 MB\t\n"]
LOG_BYTES = sum(len(line.format(id="0" * 36)) + 26 for line in PLATFORM_LINES)
# Dollars for a million fetches by id behind a function URL: with the answer kept, and with a bound on staleness.
TARGETS = 0.45, 0.25
AS_TEAM = "read a schema by id with a team's key"
CLIENT_ROWS = ["read a schema by id", AS_TEAM, "read a schema by id and subject", "read a schema by guid", "read the latest version",
               "register again", "look a schema up", "check against all versions"]
HOURS, DAYS, STARTS_A_DAY, COLD_MS = 730, 730 / 24, 1_000 * 3, 100
# The layout, the policy, and an eventually consistent page of 200 keys of 300 bytes.
START_READ_UNITS = 10
A_DAY = {"register again": STARTS_A_DAY * 5, "read a schema by id and subject": STARTS_A_DAY * 20,
         "read the latest version": STARTS_A_DAY * 5, "check against all versions": 2_000, "register the next version": 200}
FRONTS = ["function URL", "load balancer", "REST API"]
# Besides the first row of each operation, and those of the example.
VARIANTS = {"register a content known elsewhere", "register with a reference", "register in chunks", "read chunks by id",
            "import the first version", "delete a version permanently", "delete a subject permanently", AS_TEAM}
# The page has only these operations. The others are printed.
ON_THE_PAGE = {"register the first version", "register the next version", "register again", "register in chunks", "delete a version",
               "check against all versions", "read the latest version", "list subjects", "read a schema by id", AS_TEAM, "search"}


def per_million(row, log_bytes=LOG_BYTES):
    """Returns the dollars for a million requests behind each front, without what is paid by the hour."""
    table = row["reads"] * PRICE["read_units"] + row["writes"] * PRICE["write_units"]
    seconds = (OWN_MS + TRIP_MS * row["rounds"]) * 1_000
    common = table + PRICE["invocations"] + seconds * MEMORY_GB * PRICE["gb_second"] + log_bytes / 1_000 * PRICE["log_gb"]
    return [common, common + (row["bytes"] + HEADER_BYTES) / 1_000 * PRICE["balancer_gb"], common + PRICE["rest_api"]]


def table(title, head, rows):
    cell = lambda value: "{:,.2f}".format(value) if isinstance(value, float) else "{:,}".format(value) if isinstance(value, int) else value
    lines = [head, ["---"] + ["---:"] * (len(head) - 1), *rows]
    return "\n## %s\n\n" % title + "".join("| %s |\n" % " | ".join(map(cell, line)) for line in lines)


def operations(rows):
    seen = set()
    for row in rows:
        if set(row["operations"]) - seen or row["name"] in VARIANTS or row["name"] in A_DAY:
            yield [row["name"], row["rounds"], math.ceil(row["reads"]), math.ceil(row["writes"]), row["bytes"], *per_million(row)]
        seen.update(row["operations"])


def warm(row):
    return row | row["warm"]


def mixed(row):
    return [HIT_RATE * kept + (1 - HIT_RATE) * cold for kept, cold in zip(per_million(warm(row)), per_million(row))]


def kept_answers(rows):
    named = {row["name"]: row for row in rows}
    lines = []
    for name in CLIENT_ROWS:
        row = named[name]
        if row["warm"]["rounds"] != 1 or row["warm"]["reads"] > 2:
            sys.exit(f"the response to '{name}' is not cached: a warm request takes {row['warm']}")
        unread = warm(row) if name == "register again" else row | {"rounds": 0, "reads": 0}
        lines.append([name, math.ceil(row["warm"]["reads"]), per_million(row)[0], per_million(warm(row))[0],
                      per_million(warm(row), 0)[0], per_million(unread, 0)[0]])
    if any(dollars > most for dollars, most in zip(lines[0][-2:], TARGETS)):
        sys.exit("a million fetches by id cost %s dollars; the targets are %s" % (lines[0][-2:], TARGETS))
    head = ["", "warm read units", "cold", "warm", "warm, `PlatformLog=false`", "the same, within `MaxStalenessSeconds`"]
    return table("Cached responses: dollars for a million requests by function URL", head, lines)


def example(rows):
    named = {row["name"]: row for row in rows}
    lines = [[name, count, *(dollars * count * DAYS / 1e6 for dollars in mixed(named[name]))] for name, count in A_DAY.items()]
    lines.append(["cold starts", STARTS_A_DAY, *[STARTS_A_DAY * DAYS * COLD_MS / 1_000 * MEMORY_GB * PRICE["gb_second"]] * 3])
    first = START_READ_UNITS * PRICE["read_units"] + PRICE["write_units"]
    lines.append(["their reads, and the first use of a key", STARTS_A_DAY, *[STARTS_A_DAY * DAYS * first / 1e6] * 3])
    by_use = [sum(line[column] for line in lines) for column in (2, 3, 4)]
    fixed = [PRICE["storage"] + hourly * HOURS for hourly in (0, PRICE["balancer_hour"], 0)]
    lines += [["1 GB of data, and the load balancer's hours", "", *fixed], ["**registrar**", "", *map(sum, zip(by_use, fixed))]]
    nodes = [(name, (2 * PRICE[node] + PRICE["balancer_hour"]) * HOURS + 2 * 20 * PRICE["disk"])
             for name, node in [("2 × t4g.medium", "small_node_hour"), ("2 × m7g.large", "large_node_hour")]]
    rate = sum(A_DAY.values()) / 86_400
    even = [[name, dollars, *(round(rate * (dollars - base) / use) for use, base in zip(by_use, fixed))] for name, dollars in nodes]
    quiet = per_million(warm(named["read a schema by id"]), 0)
    even += [[name + ", against warm fetches by id with `PlatformLog=false`", dollars,
              *(round((dollars - base) / price * 1e6 / (HOURS * 3_600)) for price, base in zip(quiet, fixed))] for name, dollars in nodes]
    return (table("1,000 services: dollars a month", ["", "a day", *FRONTS], lines)
            + table("A JVM registry, and the steady requests a second at which registrar costs as much", ["", "dollars a month", *FRONTS], even))


def main():
    measured = [json.loads(line) for line in sys.stdin]
    rows = [row for row in measured if "service_api" not in row]
    large = [[row["name"], row["rounds"], math.ceil(row["reads"]), math.ceil(row["writes"]), *per_million(row)]
             for row in measured if "service_api" in row]
    head = ["operation", "round trips", "read units", "write units", "bytes", *FRONTS]
    shown = [line for line in operations(rows) if line[0] in ON_THE_PAGE]
    tables = (table("A large Protobuf file: dollars for a million cold requests", head[:4] + FRONTS, large)
              + example(rows) + kept_answers(rows) + table("Dollars for a million cold requests", head, shown)
              + table("Prices", ["for", "dollars"], [[row["for"], row["dollars"]] for row in PRICE_LIST]))
    print(tables + table("Every operation", head, operations(rows)))
    prose, written = PAGE.read_text().split(MARK)
    if os.environ.get("REGISTRAR_WRITE_COST"):
        PAGE.write_text(prose + MARK + tables)
    elif written != tables:
        sys.exit("docs/reference/cost.md has other figures; REGISTRAR_WRITE_COST=1 tests/run bench writes these")


if __name__ == "__main__":
    main()
