"""The table of configurable limits repeats defaults of the settings reference, which is generated from the program."""
import re

from serve.paths import ROOT


def test_each_limit_shows_the_default_of_its_setting():
    section = (ROOT / "docs/reference/limits.md").read_text().partition("## Configurable limits")[2].partition("\n## ")[0]
    shown = dict(re.findall(r"^\| `(\w+)` \|[^|]*\| ([\d,]+) \|", section, re.M))
    defaults = dict(re.findall(r"^\| `REGISTRAR_(\w+)` \|[^|]*\| `(\d+)` \|", (ROOT / "docs/reference/settings.md").read_text(), re.M))

    assert shown and len(shown) == section.count("\n| `")
    assert shown == {name: f"{int(defaults[name]):,}" for name in shown}
