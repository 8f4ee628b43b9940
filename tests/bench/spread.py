"""Compares the CPU time of registries for requests that are spread over many subjects. It needs `wrk`.

    spread.py SUBJECTS NAME:PORT:PID...

Each registry listens on loopback and is empty. Subjects are drawn uniformly, and every compatibility check has a new text. The registries
take turns, and a figure is the median of three rounds after one that warms them. The ratio divides the first registry by the last.
"""
import http.client
import json
import os
import re
import statistics
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

KINDS = ["id", "latest", "existing", "check", "new"]
FIELDS = [{"name": f"column_{at}", "type": kind} for at, kind in enumerate(["long", "string", "int", "string", "double", "boolean", "long"])]
OPTIONAL = {"name": "FIELD", "type": ["null", "string"], "default": None}
BODY = json.dumps({"schema": json.dumps({"type": "record", "name": "EventNUMBER", "namespace": "shop", "fields": [*FIELDS, OPTIONAL]})})


@dataclass(frozen=True)
class MeasuredServer:
    name: str
    port: str
    pid: str

    def fill(self, subjects: int) -> None:
        connection = http.client.HTTPConnection("127.0.0.1", int(self.port))
        for number in range(1, subjects + 1):
            body = BODY.replace("NUMBER", str(number)).replace("FIELD", "note").encode()
            connection.request("POST", f"/subjects/topic-{number}-value/versions", body, {"Content-Type": "application/json"})
            response = json.load(connection.getresponse())
            if response.get("id") != number:
                sys.exit(f"{self.name} did not give the id {number}: {response}")

    def cpu_seconds(self) -> float:
        fields = Path(f"/proc/{self.pid}/stat").read_text().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def megabytes(self) -> int:
        return int(re.findall(r"VmRSS:\s+(\d+)", Path(f"/proc/{self.pid}/status").read_text())[0]) // 1024

    def microseconds(self, kind: str, subjects: int, round_number: int) -> float:
        script = str(Path(__file__).with_suffix(".lua"))
        before = self.cpu_seconds()
        report = subprocess.check_output(
            ["wrk", "-t1", "-c64", "-d3s", "-s", script, f"http://127.0.0.1:{self.port}", "--", kind, str(subjects), BODY, str(round_number)],
            text=True)
        if "Non-2xx" in report or re.search(r"(connect|read|write) [1-9]", report):
            sys.exit(f"{self.name} refused requests of the kind {kind}:\n{report}")
        return (self.cpu_seconds() - before) * 1e6 / int(re.findall(r"(\d+) requests in", report)[0])


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    subjects = int(sys.argv[1])
    registries = [MeasuredServer(*argument.split(":")) for argument in sys.argv[2:]]
    for registry in registries:
        registry.fill(subjects)
    print(f"{subjects} subjects: CPU microseconds a request (resident MB)")
    for kind in KINDS:
        rounds = [[registry.microseconds(kind, subjects, number) for registry in registries] for number in range(4)]
        medians = [statistics.median(samples) for samples in zip(*rounds[1:], strict=True)]
        cells = [f"{registry.name} {median:.0f} ({registry.megabytes()})" for registry, median in zip(registries, medians, strict=True)]
        if len(medians) > 1:
            cells.append(f"ratio {medians[0] / medians[-1]:.2f}")
        print(f"{kind:9}" + "".join(f"{cell:24}" for cell in cells), flush=True)


if __name__ == "__main__":
    main()
