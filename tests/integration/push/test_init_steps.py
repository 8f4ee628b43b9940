"""Does literally what `init` prints, and then runs Confluent's serializers, which may register nothing."""
import importlib
import json
import re
import shlex

import pytest
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import SerializationContext

from serve.paths import ROOT
from support.schema_trees import closed, protoc, record, said, write

FILES = {
    "meters/pom.xml": "<project/>",
    "meters/src/main/avro/meter_key.avsc": record("grid.MeterKey", serial="string"),
    "meters/src/main/avro/meter.avdl": '@namespace("grid") protocol P { record Load { int watts; } record Meter { Load load; } }',
    "farm/harvest.proto": """syntax = "proto3"; package farm; import "farm/plot.proto"; import "google/protobuf/timestamp.proto";
        message Harvest { Plot plot = 1; map<string, int32> kilos = 2; google.protobuf.Timestamp at = 3; }""",
    "farm/plot.proto": 'syntax = "proto3"; package farm; message Plot { Soil soil = 2; string name = 1; } message Soil {}',
    "web/visit.json": closed(page={"type": "string"}),
    "web/clicks-value.avsc": record("Click", page="string"),
}
METER = record("grid.Meter", load=record("grid.Load", watts="int"))
# All that a user must know: the topics of each file.
TOPICS = {"meter_key": ["meters"], "meter": ["meters", "meters-retry"], "harvest": ["harvests", "harvests-dead"], "visit": ["visits"]}
NEVER_SENT_ALONE = ["grid.Load", "plot.proto"]


def add_rules(project):
    def uncommented(rule):
        if any(name in rule[0] for name in NEVER_SENT_ALONE):
            return rule[0]
        topics = TOPICS[re.search(r'files = ".*/(\w+)\.', rule[0])[1]]
        return re.sub("(?m)^# ", "", rule[0]).replace('["TOPIC"]', json.dumps(topics))

    project.write_text(re.sub(r"# \[\[subjects]]\n(# .*\n)+", uncommented, project.read_text()))


@pytest.mark.parametrize("normalizer", ["producer", "registry"])
def test_every_producer_finds_its_schema(online, tmp_path, monkeypatch, normalizer):
    write(tmp_path, FILES)
    steps = said(online("init"))
    add_rules(tmp_path / "registrar.toml")

    def settings_after(words):
        name, value = re.search(rf"{words}, set ([\w.]+)=(\w+)", steps).groups()
        return {name: json.loads(value)}

    def run_after(words):
        assert "warning" not in said(online(*shlex.split(re.search(f"{words}: registrar (.*)", steps)[1])))

    settings = settings_after("In the producers")
    assert settings == {"auto.register.schemas": False}
    if normalizer == "registry":
        run_after("default context, you can instead run")
    run_after("Run")

    protoc(tmp_path, "--python_out=.")
    monkeypatch.syspath_prepend(tmp_path)
    harvest = importlib.import_module("farm.harvest_pb2").Harvest
    for_protobuf = settings | (settings_after("For Protobuf") if normalizer == "producer" else {})
    client = SchemaRegistryClient({"url": online.url})

    def avro(schema):
        return AvroSerializer(client, json.dumps(schema), conf=settings)

    producers = [
        (avro(FILES["meters/src/main/avro/meter_key.avsc"]), {"serial": "a"}, TOPICS["meter_key"], "key"),
        (avro(METER), {"load": {"watts": 1}}, TOPICS["meter"], "value"),
        (avro(FILES["web/clicks-value.avsc"]), {"page": "a"}, ["clicks"], "value"),
        (JSONSerializer(json.dumps(FILES["web/visit.json"]), client, conf=settings), {"page": "a"}, TOPICS["visit"], "value"),
        (ProtobufSerializer(harvest, client, for_protobuf), harvest(kilos={"rye": 1}), TOPICS["harvest"], "value"),
    ]
    for serialize, message, topics, field in producers:
        for topic in topics:
            written = serialize(message, SerializationContext(topic, field))
            assert int.from_bytes(written[1:5]) == client.get_latest_version(f"{topic}-{field}").schema_id


def test_a_json_producer_with_a_reference_is_told_what_it_needs(online, tmp_path):
    cart = '{"title": "Cart", "type": "object", "properties": {"item": {"$ref": "item.json"}}}'
    (tmp_path / "carts-value.json").write_text(cart)
    (tmp_path / "item.json").write_text('{"type": "object", "properties": {"count": {"type": "integer"}}}')
    done = online("init")
    assert re.search("another file, give .* references.\n.*use.latest.version=true instead, .* mislabel", done.stderr)
    assert online("push").returncode == 0

    def produce(settings):
        serializer = JSONSerializer(cart, SchemaRegistryClient({"url": online.url}), conf={"auto.register.schemas": False} | settings)
        return serializer({"item": {"count": 1}}, SerializationContext("carts", "value"))

    assert b"count" in produce({"use.latest.version": True})
    with pytest.raises(Exception, match="42201"):
        produce({})
    assert '"name":"item.json"' in online("why", "carts-value").stdout


def test_the_steps_stay_short_and_safe_in_a_large_application(registrar, tmp_path):
    string = {"type": "string", "avro.java.string": "String"}
    write(tmp_path, FILES | {"pom.xml": "<stringType>String</stringType>"})
    write(tmp_path, {f"module{number}/src/main/avro/event.avsc": record(f"Event{number}", note=string) for number in range(30)})
    steps = said(registrar("init"))
    assert len(steps.splitlines()) <= 12 and max(map(len, steps.splitlines())) <= 110, steps
    assert "Kafka Streams" in steps and not re.search(r"use\.latest|use\.schema|avro\.remove", steps)
    assert (tmp_path / "registrar.toml").read_text().count("# [[subjects]]") == 30 + len(TOPICS) + len(NEVER_SENT_ALONE)


def test_without_schema_files_it_points_to_the_recipe(registrar, tmp_path):
    write(tmp_path, {"models.py": "class Order: pass"})
    page, anchor = re.search(r"(docs/\S+)#(\S+)", said(registrar("init"), 1)).groups()
    assert f"## {anchor.replace('-', ' ')}\n" in (ROOT / page).read_text().lower()
