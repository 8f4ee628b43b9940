"""Reads a JSON list of ServiceMonitors, and prints for each the places that the Prometheus Operator's schema refuses.

It runs in the environment of tests/requirements/install.txt, which has models that are generated from that schema.
"""
import json
import sys

from cloudcoil.models.prometheus_operator.v1 import ServiceMonitor
from pydantic import ValidationError


def faults(monitor: object) -> list[str]:
    try:
        # By default the models take unknown members, and Python's spelling of known ones.
        ServiceMonitor.model_validate_json(json.dumps(monitor), strict=True, extra="forbid", by_alias=True, by_name=False)
    except ValidationError as refusal:
        return [".".join(map(str, error["loc"])) for error in refusal.errors()]
    return []


if __name__ == "__main__":
    print(json.dumps([faults(monitor) for monitor in json.load(sys.stdin)]))
