"""The counts of the benchmarks: calls of the table, and instructions. No test here judges a time."""
import json

import pytest

from runner.environment import is_long
from runner.places import PROGRAMS
from serve.process import binary
from support.schema_trees import MONEY, ORDER, closed, record, write

LOAD_GENERATOR = {"REGISTRAR_LOAD_BIN": str(PROGRAMS / "registrar-load")}


@pytest.fixture
def schemas(tmp_path):
    """A folder that is laid out as that of the real schemas."""
    write(tmp_path / "real", {"datagen/shoes.avro": record("Shoe", size="int"), "schemastore/schemas/a.json": closed(),
                              "googleapis/acme/common/v1/money.proto": MONEY, "googleapis/acme/orders/v1/order.proto": ORDER})
    return tmp_path / "real"


def named(server):
    return f"ours:{server.address.rpartition(':')[2]}:{server.process.pid}"


def test_real_schemas_have_a_row_for_each_format_and_request(script, serve, schemas):
    printed = script("bench/real.py", schemas, "2", named(serve()))
    assert [printed.count(title) for title in ("Avro, 1 files", "JSON Schema, 1 files", "Protobuf, 2 files")] == [4, 4, 4]


def test_a_history_is_registered_with_its_imports(script, serve, schemas):
    assert "3 versions" in script("bench/histories.py", schemas, "acme/orders/v1/order.proto", "3", named(serve()))


def test_requests_are_spread_over_subjects(script, serve):
    printed = script("bench/spread.py", "5", named(serve()), "--requests", "10", env=LOAD_GENERATOR)
    assert (printed.count(" warm "), printed.count(" new text ")) == (3, 2)


def test_two_builds_are_compared_in_every_part(script, schemas):
    printed = script("bench/ratios.py", schemas, "--against", binary(), "--shrink", "1000", env=LOAD_GENERATOR)
    for title in "Avro", "JSON Schema", "Protobuf", "transitive check", "schema by id", "small Avro check", "check --git":
        assert f"\n| {title}" in printed


def test_a_sample_has_its_number_of_requests_and_names_the_state_of_the_cache(script, tmp_path):
    chosen = ["--sets", "one", "--rows", "by-id,check-new", "--connections", "2", "--repeats", "1", "--requests", "30"]
    script("bench/run", *chosen, "--out", tmp_path, env=LOAD_GENERATOR)
    cells = json.loads((tmp_path / "speed.json").read_text())["rows"]
    assert [(cell["row"], cell["requests"], cell["cache"]) for cell in cells] == [("by-id", 30, "warm"), ("check-new", 30, "new text")]


def test_the_cost_page_has_the_measured_tables(rust_test, script, tmp_path):
    (tmp_path / "units").write_text(rust_test("registrar-faults/units"))
    with (tmp_path / "units").open() as units:
        script("bench/cost.py", stdin=units)


@pytest.mark.usefixtures("shared")
def test_the_cost_of_pages_in_a_company(script):
    script("bench/company.py")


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
