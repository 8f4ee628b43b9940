"""A Lambda function as a process, from the folder of the program under test."""
from pathlib import Path

from serve.process import binary
from stand_in import OPEN, Function


def function(name, engine, table, env=None, **more):
    settings = OPEN | {"AWS_EC2_METADATA_DISABLED": "true"} | (env or {})
    return Function(Path(binary()).with_name(f"registrar-{name}"), engine, table, settings, **more)
