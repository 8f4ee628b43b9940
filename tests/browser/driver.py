"""The Node process with the browser. It takes a line of JSON for each job, and answers with lines of JSON."""
import collections
import json
import subprocess
from pathlib import Path


class Driver:
    def __init__(self, checks):
        self.checks, self.counts = checks, collections.Counter()
        self.process = subprocess.Popen(["node", Path(__file__).with_name("main.js")],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def run(self, job, label, **arguments):
        """Counts the checks of a job of `main.js`, and returns its result."""
        print(json.dumps({"job": job, **arguments}), file=self.process.stdin, flush=True)
        for line in map(json.loads, self.process.stdout):
            if "what" in line:
                self.checks.true(not line["failure"], "%s: %s" % (label, line["what"]), line["failure"])
            elif "count" in line:
                self.counts[line["count"]] += line["by"]
            elif "error" in line:
                raise RuntimeError(line["error"])
            else:
                return line["result"]
        raise RuntimeError("the browser's process has ended")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.communicate(timeout=60)
