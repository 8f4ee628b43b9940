"""The table of configurable limits names settings, whose defaults stand only in the generated settings reference."""
import re

from serve.paths import ROOT


def section(page, heading):
    return (ROOT / page).read_text().partition(f"\n## {heading}\n")[2].partition("\n## ")[0]


def test_each_limit_is_a_setting_with_a_default():
    shown = set(re.findall(r"`([A-Z_]+)`", section("docs/reference/limits.md", "Configurable limits"))) - {"REGISTRAR_"}
    declared = set(re.findall(r"^\| `REGISTRAR_(\w+)` \|[^|]*\| `\d+` \|", section("docs/reference/settings.md", "Limits"), re.M))

    assert shown and shown <= declared
