"""Does what a line of advice says, as a user would."""
import os
import re
import subprocess
from pathlib import Path

from serve.process import binary, clean_env
from support.schema_trees import said


def paste(command: str, folder: Path, env: dict[str, str] | None = None) -> "subprocess.CompletedProcess[str]":
    variables = clean_env({"PROGRAM": os.path.abspath(binary()), "HOME": str(folder), "AWS_EC2_METADATA_DISABLED": "true"} | (env or {}))
    script = 'registrar() { "$PROGRAM" "$@"; }\n' + command
    return subprocess.run(["sh", "-c", script], cwd=folder, env=variables, input="", capture_output=True, text=True, check=False)


def follow(step: str, folder: Path) -> None:
    if setting := re.search(r"in line (\d+) of (.*), set: (.*)", step):
        file = folder / setting[2]
        lines = file.read_text().splitlines()
        lines[int(setting[1]) - 1] = setting[3]
        file.write_text("\n".join(lines))
    else:
        said(paste(step.split("; run: ", 1)[1], folder))
