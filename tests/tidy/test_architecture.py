"""The architecture page's table of crates."""
import re
import tomllib
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


class CrateTable(unittest.TestCase):
    def test_each_library_is_listed_before_the_ones_that_it_uses(self):
        section = (ROOT / "docs/internals/architecture.md").read_text().split("## Crates")[1].split("\n## ")[0]
        listed = [name for cell in re.findall(r"^\| (`.*?) \|", section, re.M) for name in re.findall(r"`(.*?)`", cell)]
        for manifest in ROOT.glob("shared/*/Cargo.toml"):
            later = listed[listed.index(manifest.parent.name) + 1:]
            for used in tomllib.loads(manifest.read_text()).get("dependencies", {}):
                if used.startswith("registrar-"):
                    self.assertIn(used.removeprefix("registrar-"), later, manifest)
