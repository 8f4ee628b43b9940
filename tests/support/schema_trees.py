"""Trees of schema files and git repositories, for the tests of push, check and pull."""
import json
import re
import subprocess
import sys
from pathlib import Path

MONEY = 'syntax = "proto3";\npackage acme.common.v1;\nmessage Money {\n  int64 cents = 1;\n}\n'
ORDER = """syntax = "proto3";
package acme.orders.v1;
import "acme/common/v1/money.proto";
import "google/protobuf/timestamp.proto";
message Order {
  string id = 1;
  acme.common.v1.Money sum = 2;
  google.protobuf.Timestamp at = 3;
  map<string, string> labels = 4;
}
"""


def record(name: str, **fields: object) -> dict[str, object]:
    return {"type": "record", "name": name, "fields": [{"name": key, "type": kind} for key, kind in fields.items()]}


def without_comments(avro: str) -> str:
    """Avro allows comments, and one of the real files has some. Python cannot read them."""
    return re.sub(r'("(?:[^"\\]|\\.)*")|//.*', r"\1", avro)


def closed(**properties: object) -> dict[str, object]:
    return {"$schema": "http://json-schema.org/draft-07/schema#", "type": "object", "properties": properties, "additionalProperties": False}


SHOP: dict[str, object] = {
    "proto/acme/common/v1/money.proto": MONEY,
    "proto/acme/orders/v1/order.proto": ORDER,
    "avro/Bill.avsc": record("shop.Bill", buyer="shop.Buyer"),
    "avro/people/Buyer.avsc": record("shop.Buyer", address="shop.Address"),
    "avro/people/Address.avsc": record("shop.Address", city="string"),
    "json/visit.json": closed(page={"$ref": "parts/page.json"}),
    "json/parts/page.json": closed(link={"$ref": "link.json"}),
    "json/parts/link.json": closed(url={"type": "string"}),
}


def write(folder: Path, files: dict[str, object]) -> None:
    """`None` removes a file."""
    for name, content in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if content is None:
            path.unlink()
        elif isinstance(content, bytes):
            path.write_bytes(content)
        else:
            path.write_text(content if isinstance(content, str) else json.dumps(content, indent=2), encoding="utf-8")


def git(folder: Path, *words: str) -> None:
    subprocess.run(["git", "-c", "user.name=A", "-c", "user.email=a@example.com", *words], cwd=folder, check=True, capture_output=True)


def commit(folder: Path, files: dict[str, object]) -> None:
    write(folder, files)
    git(folder, "init", "-b", "main")
    git(folder, "add", ".")
    git(folder, "commit", "--no-gpg-sign", "-m", "Change")


def said(done: "subprocess.CompletedProcess[str]", status: int = 0) -> str:
    """Returns all that a command has printed, after checking its exit status."""
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout + done.stderr


def protoc(folder: Path, *words: str) -> None:
    """Compiles all files of a folder together."""
    files = [str(path.relative_to(folder)) for path in sorted(folder.rglob("*.proto"))]
    done = subprocess.run([sys.executable, "-m", "grpc_tools.protoc", "-I.", *words, *files], cwd=folder, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
