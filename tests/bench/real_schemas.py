"""The schemas of other projects that the benchmarks read from a folder, and their harmless edits.

`docs/reference/performance.md` says where the files come from, and how the folder is laid out.
"""
import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

FORMATS = {"AVRO": "Avro", "JSON": "JSON Schema", "PROTOBUF": "Protobuf"}


@dataclass(frozen=True)
class Schema:
    subject: str
    format: str
    text: str
    imports: tuple[str, ...] = ()

    def body(self, edit: int) -> dict[str, Any]:
        """Returns the request for an edit. All edits are compatible with each other, and 0 is the file itself."""
        references = [{"name": name, "subject": name, "version": 1} for name in self.imports]
        return {"schemaType": self.format, "schema": self.edited(edit) if edit else self.text, "references": references}

    def edited(self, edit: int) -> str:
        if self.format == "PROTOBUF":
            suffix = re.sub(r"\W", "_", self.subject)
            return f"{self.text}\nmessage Added_{suffix} {{ string note_{edit} = {edit}; }}"
        schema = json.loads(self.text)
        if self.format == "AVRO":
            schema["fields"].append({"name": f"note_{edit}", "type": ["null", "string"], "default": None})
        else:
            schema["description"] = f"edit {edit}"
        return json.dumps(schema)


def with_imports(wanted: list[Schema], known: list[Schema]) -> list[Schema]:
    """Returns the wanted schemas and all that they import, each after its imports."""
    by_subject = {schema.subject: schema for schema in known}
    ordered: dict[str, Schema] = {}

    def visit(schema: Schema) -> None:
        if schema.subject not in ordered:
            for name in schema.imports:
                visit(by_subject[name])
            ordered[schema.subject] = schema

    for schema in wanted:
        visit(schema)
    return list(ordered.values())


def protobuf_file(root: Path, path: Path) -> Schema:
    text = path.read_text()
    imports = [name for name in re.findall(r'(?m)^import (?:public )?"(.*?)"', text) if not name.startswith("google/protobuf/")]
    return Schema(path.relative_to(root).as_posix(), "PROTOBUF", text, tuple(imports))


def is_plain_record(text: str) -> bool:
    try:
        return "fields" in json.loads(text)
    except json.JSONDecodeError:  # Avro allows comments.
        return False


def read_all(folder: Path) -> list[Schema]:
    """Returns the schemas of the folder that can be edited and registered, each after its imports."""
    avro = [Schema(path.name, "AVRO", path.read_text()) for path in sorted(folder.glob("datagen/*.avro"))]
    documents = [Schema(path.name, "JSON", path.read_text()) for path in sorted(folder.glob("schemastore/schemas/*.json"))]
    roots = [folder / "googleapis", folder / "opentelemetry"]
    protobuf = [protobuf_file(root, path) for root in roots for path in sorted(root.rglob("*.proto"))]

    records = [schema for schema in avro if is_plain_record(schema.text)]
    # A schema that refers to a URL could make a registry fetch it.
    complete = [schema for schema in documents if not re.search(r'"\$ref"\s*:\s*"[^#]', schema.text)]
    schemas = [*records, *complete, *with_imports(protobuf, protobuf)]
    if not schemas:
        raise SystemExit(f"{folder} has no schemas; docs/reference/performance.md has its layout")
    return schemas
