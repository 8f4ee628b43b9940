"""A real Kafka broker on loopback, and a closed registry."""
import subprocess

import pytest
from confluent_kafka.admin import AdminClient

from clients.java.jvm import SECONDS, closed_registry, java, output
from serve.ports import reserved_address

PROPERTIES = """process.roles=broker,controller
node.id=1
controller.quorum.voters=1@{controller}
listeners=PLAINTEXT://{broker},CONTROLLER://{controller}
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
log.dirs={folder}/log
log.cleaner.enable=false
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
"""


@pytest.fixture(scope="module")
def broker(tmp_path_factory):
    folder = tmp_path_factory.mktemp("kafka")
    address, controller = reserved_address(), reserved_address()
    properties = folder / "server.properties"
    properties.write_text(PROPERTIES.format(broker=address, controller=controller, folder=folder))
    output(*java("broker", "kafka.tools.StorageTool", "format", "--cluster-id", "registrarTestCluster0A", "--config", properties))
    with (folder / "out").open("w") as log, subprocess.Popen(java("broker", "kafka.Kafka", properties), stdout=log, stderr=log) as process:
        try:
            AdminClient({"bootstrap.servers": address, "log_level": 0}).list_topics(timeout=SECONDS)
            yield address
        finally:
            process.kill()


@pytest.fixture
def registry():
    with closed_registry("developer") as (url, user_info):
        yield url, user_info
