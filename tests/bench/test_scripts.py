"""The counts of the benchmarks: calls of the table, and instructions. No test here judges a time."""
import pytest

from runner.environment import is_long
from runner.places import PROGRAMS
from serve.process import binary


def test_the_cost_page_has_the_measured_tables(rust_test, script, tmp_path):
    (tmp_path / "units").write_text(rust_test("registrar-faults/units"))
    with (tmp_path / "units").open() as units:
        script("bench/cost.py", stdin=units)


@pytest.mark.usefixtures("shared")
def test_the_cost_of_pages_in_a_company(script):
    script("bench/company.py")


def test_the_cost_of_access_control_at_full_size(rust_test):
    rust_test("registrar-faults/it", "--quiet", "--show-output", "--test-threads=1", "access_budget::", env={"REGISTRAR_LONG": "1"})


def test_every_command_and_page_has_a_row_of_growth(script):
    script("bench/scaling.py", *([] if is_long() else ["--shrink", "50"]))


@pytest.mark.long
def test_long_histories(script):
    script("bench/long_history.py")


@pytest.mark.long
def test_round_trips_stay_flat_as_the_registry_grows(script):
    script("bench/size.py")


@pytest.mark.long
@pytest.mark.needs("valgrind")
def test_instruction_counts(script):
    assert binary() != str(PROGRAMS / "registrar"), "this needs an optimized program: run it with --long, or name one in REGISTRAR_BIN"
    script("bench/instructions.py")
