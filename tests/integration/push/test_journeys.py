"""Whole tasks of a team, with API keys, contexts and the preset on. Confluent's Python client ends each one over its built-in broker."""
import json
import re

import pytest
from confluent_kafka import DeserializingConsumer, SerializingProducer, TopicPartition
from confluent_kafka.error import ValueSerializationError
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer

from support.schema_trees import commit, git, record, said, write

FILE = "src/main/avro/order.avsc"
FIRST = record("shop.Order", id="long", buyer="string")
PROJECT = """roots = ["src/main/avro"]
context = "dev"
subjects = [{files = "order.avsc", topic = "orders"}]
environments.production.context = "prod"
"""


class Team:
    def __init__(self, serve, registrar, data):
        roles = {"admin": "administrator", "ci": "developer=:*:orders-*", "app": "viewer=:*:orders-*"}
        self.keys = {name: registrar("keys", "create", "--data", data, "--principal", name, "--role", role).stdout.strip()
                     for name, role in roles.items()}
        self.registrar, self.url = registrar, serve("--data", data).url
        self.run("rules add --preset evolution-lint --subject :*:*-value", key="admin")

    def run(self, line, status=0, key="ci"):
        return said(self.registrar(*line.split(), env={"SCHEMA_REGISTRY_URL": self.url, "REGISTRAR_API_KEY": self.keys[key]}), status)

    def client(self, context):
        return SchemaRegistryClient({"url": f"{self.url}/contexts/{context}", "basic.auth.user.info": ":".join(self.keys["app"].split("_")[1:])})

    def produce(self, context, schema, value):
        """Returns the producer, with which its broker ends. Without a schema, it uses the latest version."""
        settings = {"auto.register.schemas": False, "use.latest.version": schema is None}
        serializer = AvroSerializer(self.client(context), schema and json.dumps(schema), conf=settings)
        producer = SerializingProducer({"test.mock.num.brokers": 1, "log_level": 3, "value.serializer": serializer})
        producer.produce("orders", value=value, partition=0)
        assert producer.flush(60) == 0
        return producer

    def consume(self, context, producer, schema=None):
        [broker] = producer.list_topics(timeout=60).brokers.values()
        consumer = DeserializingConsumer({"bootstrap.servers": f"{broker.host}:{broker.port}", "group.id": "shop", "enable.auto.commit": False,
                                          "value.deserializer": AvroDeserializer(self.client(context), schema and json.dumps(schema))})
        try:
            consumer.assign([TopicPartition("orders", 0, 0)])
            return consumer.poll(60).value()
        finally:
            consumer.close()


@pytest.fixture
def team(serve, registrar, tmp_path_factory):
    return Team(serve, registrar, tmp_path_factory.mktemp("data"))


def test_from_a_repository_to_its_first_record(team, tmp_path):
    commit(tmp_path, {FILE: FIRST, "pom.xml": "<project/>", "src/main/resources/application.yaml": "topic: orders"})
    team.run("init")
    project = (tmp_path / "registrar.toml").read_text().replace("# context", "context")
    write(tmp_path, {"registrar.toml": re.sub(r"# (\[\[subjects]]|files =|topics =)", r"\1", project).replace("TOPIC", "orders")})

    order = {"id": 1, "buyer": "Ann"}
    with pytest.raises(ValueSerializationError):
        team.produce(".shop", FIRST, order)
    team.run("push")
    assert "buyer" in team.run("get orders-value")
    assert team.consume(".shop", team.produce(".shop", FIRST, order)) == order


def test_from_a_pull_request_through_development_to_production(team, tmp_path):
    commit(tmp_path, {FILE: FIRST, "registrar.toml": PROJECT})
    team.run("push")
    team.run("push --env production")
    old = team.produce(".prod", FIRST, {"id": 1, "buyer": "Ann"})

    git(tmp_path, "checkout", "-b", "rename")
    write(tmp_path, {FILE: record("shop.Order", id="long", customer="string")})
    team.run("check --git main", 3)
    team.run("check --git main --fix --rename buyer=customer")
    commit(tmp_path, {})
    for line in ("check --git main...HEAD", "lint --git main...HEAD", "push --env production --dry-run"):
        team.run(line, key="app")

    renamed, order = json.loads((tmp_path / FILE).read_text()), {"id": 1, "customer": "Ann"}
    team.run("push")
    assert team.consume(".dev", team.produce(".dev", renamed, order)) == order
    assert "customer" not in team.run("get orders-value --env production")

    team.run("push --env production")
    assert team.consume(".prod", team.produce(".prod", renamed, order)) == team.consume(".prod", old, renamed) == order


def test_a_bad_version_is_rolled_back(team, tmp_path):
    for schema in (FIRST, record("shop.Order", id="long")):
        commit(tmp_path, {FILE: schema, "registrar.toml": PROJECT})
        team.run("push")
        team.run("push --env production")
    order = {"id": 1, "buyer": "Ann"}
    bad = team.produce(".prod", None, order)

    git(tmp_path, "revert", "--no-edit", "--no-gpg-sign", "HEAD")
    assert ":.dev:orders-value@2" in team.run("delete orders-value@2", 2)
    team.run(re.search(r"run: registrar (delete .*)", team.run(f"register orders-value {FILE} --env production"))[1])
    assert "changes: 0" in team.run("push --env production")

    assert team.consume(".prod", team.produce(".prod", None, order)) == order
    assert team.consume(".prod", bad) == {"id": 1}
    assert "buyer" not in team.run("get orders-value")
