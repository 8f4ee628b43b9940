"""A Protobuf subject that is shaped like the API of a real service: a large file with a history, and many imports that share messages."""
import hashlib
from typing import Any, NamedTuple

from serve.http_client import Http

Body = dict[str, Any]
PARTS, VERSIONS, MESSAGES, FIELDS = 12, 40, 20, 8


def file(name: str, imports: dict[str, int], notes: int) -> Body:
    """Returns the request for a file. Each of its messages uses the one before it twice, and the last message of an import."""
    lines = [f'syntax = "proto3"; package {name};', *(f'import "{other}.proto";' for other in imports)]
    for message in range(MESSAGES):
        # Names that hardly repeat keep the compressed file as large as a real one.
        fields = [f"string field_{hashlib.sha256(f'{message} {number}'.encode()).hexdigest()[:24]}" for number in range(FIELDS)]
        fields += [f"M{message - 1} before", f"M{message - 1} also_before"] if message % 4 else []
        fields += [f"{list(imports)[message % len(imports)]}.M{MESSAGES - 1} imported"] if imports else []
        lines.append(f"message M{message} {{ {' '.join(f'{field} = {number};' for number, field in enumerate(fields, 1))} }}")
    lines.append(f"message Changing {{ {' '.join(f'string note_{number} = {number};' for number in range(1, notes + 1))} }}")

    references = [{"name": f"{other}.proto", "subject": other, "version": version} for other, version in imports.items()]
    return {"schemaType": "PROTOBUF", "schema": "\n".join(lines), "references": references}


def register(client: Http) -> Body:
    """Registers the imports and the versions of `service`, each of which imports a new version of one part. Returns the latest."""
    def post(name: str, body: Body) -> Body:
        response = client.post(f"/subjects/{name}/versions?force=true", body)
        if response.status != 200:
            raise SystemExit(f"{name} is not registered: {response!r}")
        return body

    post("common", file("common", {}, 1))
    parts = {f"part{number}": 1 for number in range(PARTS)}
    for name in parts:
        post(name, file(name, {"common": 1}, 1))
    for version in range(1, VERSIONS + 1):
        name = f"part{version % PARTS}"
        parts[name] += 1
        post(name, file(name, {"common": 1}, parts[name]))
        latest = post("service", file("service", parts, version))
    return latest


class Check(NamedTuple):
    """The check of a harmless edit, which has a new text for each key."""
    path: str
    latest: Body

    def send(self, client: Http, key: str) -> None:
        edited = self.latest["schema"].replace("message Changing {", f"message Changing {{ string added_{key} = 1000;")
        response = client.post(self.path, self.latest | {"schema": edited})
        if response.json.get("is_compatible") is not True:
            raise SystemExit(f"wrong answer to POST {self.path}: {response!r}")
