"""No crate has a test that never runs."""
import tempfile
import tomllib
import unittest
from pathlib import Path

from unrun_tests import problems

ROOT = Path(__file__).resolve().parents[2]
TEST = "#[test]\nfn adds() {}\n"
OFF = "[lib]\ntest = false\ndoctest = false\n"
CRATES = [
    ("remove `test = false`", OFF, {"src/lib.rs": "mod a;", "src/a.rs": TEST}),
    ("remove `test = false`", OFF, {"src/lib.rs": "    #[tokio::test(start_paused = true)]"}),
    ("remove `test = false`", OFF + '[[bin]]\nname = "a"\ntest = false\n', {"src/lib.rs": "", "src/main.rs": TEST}),
    ("remove `doctest = false`", OFF, {"src/lib.rs": "/// ```\n/// a();\n/// ```\n"}),
    ("add `test = false`", "", {"src/lib.rs": ""}),
    ("declare the file", OFF, {"src/lib.rs": "", "tests/it/main.rs": "mod a;", "tests/it/a/mod.rs": "", "tests/it/a/b.rs": TEST}),
    ("declare the file", "", {"src/lib.rs": "mod a;", "src/a.rs": "", "src/a/tests.rs": TEST}),
    ("of its own", OFF, {"src/lib.rs": "", "tests/a.rs": TEST}),
]


class UnrunTests(unittest.TestCase):
    def test_the_workspace_has_none(self):
        members = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["members"]
        self.assertEqual([f"{member}: {problem}" for member in members for problem in problems(ROOT / member)], [])

    def test_each_kind_is_found(self):
        for cure, manifest, files in CRATES:
            with self.subTest(files), tempfile.TemporaryDirectory() as folder:
                for name, text in {"Cargo.toml": manifest, **files}.items():
                    Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
                    Path(folder, name).write_text(text)
                (found,) = problems(Path(folder))
                self.assertIn(cure, found)
