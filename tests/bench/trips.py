"""Round trips, from the log of a server that runs with the environment `TRACED`."""
import heapq
import re
import statistics

# Version 0.1.0 logs its calls under the second target.
TRACED = {"RUST_LOG": "registrar_store=trace,registrar_embedded=trace"}
CALL = re.compile(rb"call operation=.+? began=(\d+) took=(\d+)")
READ = re.compile(rb"read units=(\d+) halved=(true|false)")
COLOURS = re.compile(rb"\x1b\[[0-9;]*m")


def rounds(lines):
    """The length of the longest chain of calls in which each began after the one before had ended; and the number of calls."""
    calls = sorted((int(began), int(began) + int(took)) for began, took in lines)
    running, longest_ended, longest = [], 0, 0
    for began, end in calls:
        while running and running[0][0] <= began:
            longest_ended = max(longest_ended, heapq.heappop(running)[1])
        longest = longest_ended + 1
        heapq.heappush(running, (end, longest))
    return longest, len(calls)


class Trace:
    def __init__(self, path):
        self.file = open(path, "rb")
        self.file.seek(0, 2)

    def take(self):
        """Round trips and calls since the last time."""
        return rounds(CALL.findall(COLOURS.sub(b"", self.file.read())))

    def take_cost(self):
        """Calls and DynamoDB's read units since the last time."""
        log = COLOURS.sub(b"", self.file.read())
        return len(CALL.findall(log)), sum(int(units) / (2 if halved == b"true" else 1) for units, halved in READ.findall(log))


def typical(traced):
    """Round trips and calls. Concurrent calls overlap in most runs, and sequential ones in no run, so the shortest chain is the true
    one. The number of calls is that of most runs, because a retry is not part of an operation."""
    return min(depth for depth, _ in traced), statistics.mode(calls for _, calls in traced)
