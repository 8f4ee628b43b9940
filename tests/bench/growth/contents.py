"""Fills a registry with a company's subjects or with long histories, and does the work that no single command does."""
import json
import subprocess
import time
from typing import Any

from growth.servers import Site
from runner.places import TESTS
from support.registry import reference, until

KEKS = "/dek-registry/v1/keks"
MONEY = {"type": "record", "name": "Money", "fields": [{"name": "units", "type": "long"}]}


def order(version: int, name: str = "Order", id_type: str = "long") -> dict[str, Any]:
    """All versions are compatible and equally large, so that a long history does not also mean large schemas."""
    fields = [{"name": "id", "type": id_type}, {"name": "note", "type": "string", "default": ""}]
    return {"type": "record", "name": name, "doc": f"Version {version}", "fields": fields}


def register(site: Site, subject: str, schema: Any, **members: Any) -> None:
    text = schema if isinstance(schema, str) else json.dumps(schema)
    site.call("POST", f"/subjects/{subject}/versions", {"schema": text, **members})


def write_files(site: Site) -> None:
    files = {f"{name}.avsc": order(90_000 + number) for number, name in enumerate(("next", "draft", "ruled", "transitive"))}
    files |= {"first.avsc": order(0), "breaking.avsc": order(0, id_type="string"), "order.json": {"id": 1}, "sample.json": {"id": 1, "coupon": "x"}}
    for name, content in files.items():
        (site.folder / name).write_text(json.dumps(content))
    (site.folder / "message.hex").write_text("000000000102\n")


def fill_company(site: Site) -> None:
    """Of ten subjects, three import one shared type, two are Protobuf, and one is JSON Schema. Every third has two versions."""
    write_files(site)
    register(site, "money", MONEY)
    register(site, "money.proto", 'syntax = "proto3"; message Money { int64 units = 1; }', schemaType="PROTOBUF")
    for version in range(3):
        register(site, "orders-value", order(version))

    for number in range(site.size):
        subject, name = f"team{number % 20}.event{number}-value", f"Event{number}"
        for version in range(1 + (number % 3 == 0)):
            if number % 10 < 3:
                schema = order(version, name)
                schema["fields"].append({"name": "total", "type": "Money"})
                register(site, subject, schema, references=[reference("Money", "money")])
            elif number % 10 < 5:
                text = f'syntax = "proto3"; import "money.proto"; message {name} {{ Money total = 1; {"string note = 2;" * version} }}'
                register(site, subject, text, schemaType="PROTOBUF", references=[reference("money.proto", "money.proto")])
            elif number % 10 == 5:
                register(site, subject, {"title": name, "description": str(version), "type": "object"}, schemaType="JSON")
            else:
                register(site, subject, order(version, name))
        if number % 4 == 0:
            site.call("PUT", f"/config/{subject}", {"compatibility": "FULL"})


def fill_history(site: Site) -> None:
    write_files(site)
    register(site, "money", MONEY)
    for version in range(site.size):
        register(site, "orders-value", order(version))


def tenth_of_subjects(site: Site) -> list[str]:
    return [f"team{number % 20}.event{number}-value" for number in range(6, site.size, 10)]


def create_keys(site: Site) -> None:
    for number in range(site.size // 10):
        site.call("POST", "/x/keys", {"principal": f"service{number}", "roles": [f"developer=team{number % 20}.*"]})


def create_deks(site: Site) -> None:
    for subject in tenth_of_subjects(site):
        site.call("POST", f"{KEKS}/main/deks", {"subject": subject, "encryptedKeyMaterial": "YQ=="})


def create_drafts(site: Site) -> None:
    for subject in tenth_of_subjects(site):
        name = "E" + subject.partition(".e")[2].removesuffix("-value")
        site.call("POST", f"/subjects/{subject}/drafts", {"schema": json.dumps(order(7, name))})


def register_hundred(site: Site) -> None:
    for number in range(100):
        register(site, f"late{number}-value", order(0, f"Late{number}"))


def wait_for_exporter(site: Site) -> None:
    site.call("GET", "/x/changes?after=now")
    # A first copy may take minutes, and each question costs the server some time.
    while (status := site.call("GET", "/exporters/copy/status"))["state"] != "RUNNING" or status.get("lag") != 0:
        assert status["state"] != "PAUSED", status
        time.sleep(0.25)


def export_everything(site: Site) -> None:
    site.command("exporters create copy --to COPY --context-type NONE")
    wait_for_exporter(site)


def export_one_version(site: Site) -> None:
    register(site, "orders-value", order(99_996))
    wait_for_exporter(site)


def restart_with_webhook(site: Site) -> None:
    site.restart(REGISTRAR_WEBHOOKS=json.dumps([site.receiver.webhook("all")]))


def restart_three_days_later(site: Site) -> None:
    """Usage is reported only for whole days on which it was recorded."""
    library = site.folder / "clock_offset.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, TESTS / "integration/server/clock_offset.c", "-ldl"], check=True)
    site.env |= {"LD_PRELOAD": str(library), "CLOCK_OFFSET": str(3 * 86_400)}
    site.restart()


def deliver_changes(site: Site) -> None:
    count = site.size // 10
    for number in range(count):
        register(site, f"announced{number}-value", order(0, f"Announced{number}"))
    until(lambda: len(site.receiver.deliveries) >= count)


def commit(site: Site, folder: str) -> None:
    for words in ["init", "-q"], ["add", "."], ["-c", "user.name=bench", "-c", "user.email=bench@example.com", "commit", "-qm", "Schemas"]:
        subprocess.run(["git", *words], cwd=site.folder / folder, check=True)
