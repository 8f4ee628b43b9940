"""Runs the code of a section of docs/guides/clients.md against an empty registry: `snippets.py python|node|go|rust`."""
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))
from serve.checks import Checks
from serve.process import ROOT, Serve

SNIPPET = re.compile(r"^```\w+\n(.*?)^```\n\nIt prints `(.*?)`", re.S | re.M)
LINKED = re.compile(r"\]\(\.\./\.\./(tests/\S+)\).*\nIt prints `(.*?)`")
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")).resolve() / "clients-rust"


def command_of(language, code, work):
    match language:
        case "python":
            return [sys.executable, "-P", "-c", code]
        case "node":
            return ["node", "--input-type=module", "--eval", code]
        case "go":
            (work / "main.go").write_text(code)
            return ["go", "run", work / "main.go"]
        case "rust":
            assert code == (ROOT / "tests/clients/rust/examples/snippet.rs").read_text(), "the page differs from the example"
            return ["cargo", "run", "--locked", "--quiet", "--target-dir", TARGET, "--example", "snippet"]


def main(language):
    checks = Checks()
    section = (ROOT / "docs/guides/clients.md").read_text().split("\n## %s\n" % language.title())[1].split("\n## ")[0]
    snippets = SNIPPET.findall(section)
    assert 2 * len(snippets) == section.count("```"), "a snippet does not say what it prints"
    snippets += [((ROOT / path).read_text(), shown) for path, shown in LINKED.findall(section)]
    assert snippets, "the section has no example"
    for number, (code, shown) in enumerate(snippets, 1):
        with tempfile.TemporaryDirectory() as work, Serve("--listen", "127.0.0.1:0", "--in-memory") as server:
            printed = subprocess.check_output(command_of(language, code, Path(work)), cwd=ROOT / "tests/clients" / language, text=True,
                                              env=os.environ | {"SCHEMA_REGISTRY_URL": server.url, "CGO_ENABLED": "0"})
        checks.equal(printed.strip(), shown, "%s, snippet %d" % (language, number))
    checks.finish("snippets")


if __name__ == "__main__":
    main(sys.argv[1])
