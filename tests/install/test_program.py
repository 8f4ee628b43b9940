"""The program that `cargo install` builds, on which a long run tests everything."""
import subprocess

import pytest

from runner.places import PROGRAMS
from serve.process import binary


def own_symbols(program):
    listed = subprocess.run(["nm", program], capture_output=True, text=True, check=True).stdout
    return sum("registrar" in line for line in listed.splitlines())


@pytest.mark.long
def test_the_installed_program_is_stripped():
    assert own_symbols(PROGRAMS / "registrar") > 0, "the program of a debug build shows that nm finds them"
    assert own_symbols(binary()) == 0
