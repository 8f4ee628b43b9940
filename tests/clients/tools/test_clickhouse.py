"""ClickHouse's format AvroConfluent. It runs in chdb, which is ClickHouse as a library."""
import json
import subprocess

import pytest

from runner.places import VENV
from serve.process import binary, clean_env

pytestmark = [pytest.mark.long, pytest.mark.needs("python-clickhouse")]

SALE = {"type": "record", "name": "Sale", "fields": [{"name": "n", "type": "long"}]}
COLUMNS = ("8 n, toNullable('a') s, [1.5] a, map('k', 1) m, (1, 'x')::Tuple(a Int32, b String) t, today() d, now64() at, "
           "generateUUIDv4() u, toDecimal64(1.25, 2) price, 'x'::Enum('x', 'y') e, toFixedString('ab', 2) f, toIPv6('::1') ip")


def query(folder, sql):
    command = [VENV / "clickhouse/bin/python", "-c", "import chdb, sys; print(chdb.query(sys.argv[1]))", sql]
    return subprocess.check_output(command, cwd=folder, text=True, timeout=120).strip()


def settings(registry, role):
    url = registry.url.replace("//", f"//{registry.keys[role]}@") if registry.keys else registry.url
    return f"settings format_avro_schema_registry_url='{url}'"


def test_clickhouse_reads_a_producers_record_and_writes_its_own(registry, tmp_path):
    sale = registry.client("developer")("POST", "/subjects/sales-value/versions", {"schema": json.dumps(SALE)})
    (tmp_path / "sale.bin").write_bytes(b"\x00" + sale["id"].to_bytes(4) + b"\x0e")
    assert query(tmp_path, f"select n from file('sale.bin', AvroConfluent) {settings(registry, 'viewer')}") == "7"
    query(tmp_path, f"insert into function file('rows.bin', AvroConfluent) {settings(registry, 'developer')}, "
                    f"output_format_avro_confluent_subject='rows-value' select {COLUMNS}")
    assert query(tmp_path, f"select n, price from file('rows.bin', AvroConfluent) {settings(registry, 'viewer')}") == "8,1.25"


@pytest.mark.parametrize("registry", ["anonymous"], indirect=True)
def test_clickhouse_reads_a_type_of_another_file_only_if_it_is_inline(registry, tmp_path, capfd):
    order = {"type": "record", "name": "Order", "fields": [{"name": "sale", "type": "Sale"}]}
    (tmp_path / "order.avsc").write_text(json.dumps(order))
    (tmp_path / "sale.avsc").write_text(json.dumps(SALE))

    def push_and_read(setting):
        (tmp_path / "registrar.toml").write_text(setting)
        subprocess.run([binary(), "push", "--url", registry.url], cwd=tmp_path, env=clean_env(), check=True)
        latest = registry.client("viewer")("GET", "/subjects/Order/versions/latest")
        (tmp_path / "order.bin").write_bytes(b"\x00" + latest["id"].to_bytes(4) + b"\x0e")
        return query(tmp_path, f"select sale.n from file('order.bin', AvroConfluent) {settings(registry, 'viewer')}")

    with pytest.raises(subprocess.CalledProcessError):
        push_and_read("inline = false")
    assert "Unknown type: Sale" in capfd.readouterr().err
    assert push_and_read("inline = true") == "7"
