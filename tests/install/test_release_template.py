"""The template of infra/release/pack.py allows only the processor for which the zips beside it are compiled."""
import struct
import subprocess
import sys

import pytest
from samcli.yamlhelper import yaml_parse

from serve.paths import ROOT

X86_64, ARM64 = (struct.pack("<16sHH", b"\x7fELF\x02\x01\x01", 3, machine) for machine in (62, 183))


def pack(folder, read, write):
    for name, program in (("ReadFunction", read), ("WriteFunction", write)):
        (folder / name).mkdir()
        (folder / name / "bootstrap").write_bytes(program)

    script = [sys.executable, ROOT / "infra/release/pack.py"]
    subprocess.run([*script, "functions", folder, folder], check=True)
    return subprocess.run([*script, "template", folder], capture_output=True, text=True)


@pytest.mark.parametrize(("program", "processor"), [(X86_64, "x86_64"), (ARM64, "arm64")], ids=["x86_64", "arm64"])
def test_only_the_processor_of_the_zips_is_allowed(tmp_path, program, processor):
    assert pack(tmp_path, program, program).returncode == 0
    parameter = yaml_parse((tmp_path / "template.yaml").read_text())["Parameters"]["Architecture"]
    assert (parameter["Default"], parameter["AllowedValues"]) == (processor, [processor])


@pytest.mark.parametrize(("other", "cause"), [(X86_64, "different processors"), (b"#!/bin/sh", "no Linux program")], ids=["mixed", "script"])
def test_zips_that_no_stack_can_run_get_no_template(tmp_path, other, cause):
    done = pack(tmp_path, ARM64, other)
    assert done.returncode == 1 and cause in done.stderr and "registrar-write.zip" in done.stderr
    assert not (tmp_path / "template.yaml").exists()
