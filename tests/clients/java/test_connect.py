"""PostgreSQL, Debezium, Confluent's AvroConverter with the guide's settings, Kafka, and back into a file and through `registrar decode`."""
import base64
import contextlib
import json
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from clients.java.jvm import HERE, SECONDS, Http, closed_registry, java, output
from serve.paths import ROOT
from serve.ports import reserved_address, reserved_port
from serve.process import binary
from serve.receiver import eventually

pytestmark = [pytest.mark.long, pytest.mark.needs("java-broker", "java-connect", "java-rules-7.7.0", "postgresql", "kcat")]

TOPIC = "shop.public.orders"


def postgresql(program):
    return max(Path("/usr/lib/postgresql").glob("*/bin/initdb")).with_name(program)


def sql(port, text):
    output(postgresql("psql"), "-Xq", "-h", "127.0.0.1", "-p", str(port), "-U", "postgres", "-v", "ON_ERROR_STOP=1", input=text.encode(), env={})


@pytest.fixture
def database():
    """The port of a new server. It refuses to run as root, and another user cannot enter pytest's folders."""
    port, user = reserved_port(), "nobody" if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory() as folder:
        if user:
            shutil.chown(folder, user)
        options = {"user": user, "cwd": folder, "env": {}}
        output(postgresql("initdb"), "-N", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "data", **options)
        control = [postgresql("pg_ctl"), "-D", "data", "-l", "log", "-t", str(SECONDS)]
        output(*control, "-o", f"-h 127.0.0.1 -p {port} -k {folder} -c wal_level=logical -F", "start", **options)
        yield port
        output(*control, "-m", "immediate", "stop", **options)


def converters(url, user_info):
    shown = re.search(r"```properties\n(value\.converter=.*?)```", (ROOT / "docs/guides/tools.md").read_text(), re.S)[1]
    values = shown.replace("http://registrar:8081", url).replace("ID:SECRET", user_info)
    return values + values.replace("value.converter", "key.converter")


@contextlib.contextmanager
def worker(folder, files):
    """Runs Connect with these files of properties, and yields a function that waits for a condition."""
    for name, text in files.items():
        (folder / name).write_text("\n".join(text.split()))
    command = java("connect rules-7.7.0", "org.apache.kafka.connect.cli.ConnectStandalone", *files, heap="768m")
    with (folder / "log").open("w") as log, subprocess.Popen(command, cwd=folder, stdout=log, stderr=log) as process:
        def wait(condition):
            eventually(lambda: process.poll() is not None or condition(), SECONDS)
            assert process.poll() is None

        try:
            yield wait
        finally:
            process.kill()
            print((folder / "log").read_text()[-5000:])


def properties(broker, registry, database, rest, sink):
    return {
        "worker": f"""bootstrap.servers={broker} listeners={rest} offset.storage.file.filename=offsets offset.flush.interval.ms=500
            plugin.discovery=service_load {converters(*registry)}""",
        "source": f"""name=source connector.class=io.debezium.connector.postgresql.PostgresConnector plugin.name=pgoutput topic.prefix=shop
            database.hostname=127.0.0.1 database.port={database} database.user=postgres database.dbname=postgres
            provide.transaction.metadata=true schema.name.adjustment.mode=avro field.name.adjustment.mode=avro""",
        "sink": f"name=sink connector.class=org.apache.kafka.connect.file.FileStreamSinkConnector topics={TOPIC} file={sink.name}",
    }


def test_a_snapshot_a_new_column_and_a_refused_change(broker, registry, database, tmp_path):
    rest, sink = f"http://{reserved_address()}", tmp_path / "sink.txt"
    files = properties(broker, registry, database, rest, sink)

    def records():
        return re.findall(rb"^(?:Struct|null).*", sink.read_bytes(), re.M)

    def failure():
        return Http(rest).get("/connectors/source/status", headers={"Accept": "application/json"}).json["tasks"][0].get("trace")

    sink.touch()
    sql(database, (HERE / "connect/shop.sql").read_text())
    with worker(tmp_path, files) as wait:
        wait(records)
        sql(database, "insert into orders (id) values (2); alter table orders add city text not null default 'Köln';"
                      "update orders set small = 2 where id = 2; delete from orders where id = 2;")
        wait(lambda: len(records()) == 5)
        assert "city=Köln" in records()[2].decode()
        sql(database, "alter table orders alter small drop default, alter small type text; insert into orders (id, small) values (3, 'x');")
        wait(failure)
        assert "error code: 409" in failure()

    url, user_info = registry
    topic = output("kcat", "-qCe", "-b", broker, "-t", TOPIC, "-f", "%K %S\n%k%s")
    decoded = output(binary(), "decode", "--url", url, "--format", "length", "--keys", input=topic,
                     env={"SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO": user_info})
    values = [json.loads(line)["value"] for line in decoded.splitlines()]
    assert [value and value["op"] for value in values] == ["r", "c", "u", "d", None]
    assert (values[0]["after"]["id"], values[0]["after"]["big"]) == (9007199254740993, "1234567890123456789012345678.0123456789")
    assert values[2]["after"]["city"] == "Köln"
    headers = {"Authorization": "Basic " + base64.b64encode(user_info.encode()).decode()}
    assert Http(url).get(f"/subjects/{TOPIC}-value/versions", headers=headers).json == [1, 2]


@pytest.mark.parametrize(("prefix", "preset", "error_code"), [("kiosk", None, 409), ("till", "evolution-lint", 42261)])
def test_the_commands_of_why_unblock_a_stopped_connector(broker, database, tmp_path, prefix, preset, error_code):
    rest, sink = f"http://{reserved_address()}", tmp_path / "sink.txt"
    as_json = {"Accept": "application/json", "Content-Type": "application/json"}
    sink.touch()
    (tmp_path / "registrar").symlink_to(Path(binary()).resolve())
    sql(database, "create table orders (id int primary key, price numeric(10,2), extras text, tag text); insert into orders values (1, 1.25);")

    with closed_registry("administrator") as (url, user_info):
        def shell(command):
            env = {"PATH": f"{tmp_path}:{os.defpath}", "SCHEMA_REGISTRY_URL": url, "SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO": user_info}
            return output("sh", "-c", command, cwd=tmp_path, env=env).decode()

        def failure():
            return Http(rest).get("/connectors/source/status", headers=as_json).json["tasks"][0].get("trace", "")

        if preset:
            shell(f"registrar rules add --preset {preset} --subject '*-value'")
        developer = ":".join(shell("registrar keys create --principal connect --role developer").strip().split("_")[1:])
        files = properties(broker, (url, developer), database, rest, sink)
        files = {name: text.replace("=shop", f"={prefix}").replace("name=sink", f"name={prefix}") for name, text in files.items()}
        with worker(tmp_path, files) as wait:
            wait(lambda: "price=1.25" in sink.read_text())
            sql(database, "alter table orders alter extras type jsonb using extras::jsonb, alter tag type uuid using tag::uuid;"
                          "insert into orders values (2, 2.25);")
            wait(lambda: "price=2.25" in sink.read_text())

            sql(database, "alter table orders alter price type numeric(12,4); insert into orders values (3, 3.1234);")
            wait(failure)
            assert f"error code: {error_code}" in failure()
            why = shell(f"registrar why {prefix}.public.orders-value")
            assert "Value.price" in why and ("evolution-lint" in why) == bool(preset)
            for command in re.findall(r"run: (.*)", why):
                shell(command)

            Http(rest).post("/connectors/source/restart?includeTasks=true", {}, headers=as_json)
            wait(lambda: "price=3.1234" in sink.read_text())
        assert shell(f"registrar versions {prefix}.public.orders-value") == "1\n2\n3\n"
