"""An upgrade changes no option that is in force, although releases up to 0.13.0 inherited by other rules."""
import json
import subprocess

import pytest

from released import archive, contents
from released.archive import Recorder
from serve.process import clean_env
from support.inheritance import LEVEL, SUBJECTS, configure, draw_configs, in_force, register_all
from support.made_up import MADE_UP_AWS
from support.registry import Registry, quoted
from support.tables import Tables

RELEASES = sorted(path.name.removesuffix(".tar.xz") for path in archive.FOLDER.glob("*.tar.xz"))
OLD_SETTING = {"REGISTRAR_INHERIT_CONFIG": "true"}
OWNER = {"properties": {"owner": "shop"}}


@pytest.mark.parametrize("had_setting", [False, True])
@pytest.mark.parametrize("release", RELEASES)
def test_the_configurations_of_a_release_keep_their_rule(serve, tmp_path, release, had_setting):
    folder = archive.unpack(release, tmp_path / release)
    key = json.loads((folder / "folder.json").read_text())["key"]
    (tmp_path / "keys").write_text(contents.METADATA_KEY)
    (tmp_path / "keys").chmod(0o600)
    flags = ["--key-file", tmp_path / "keys", "--data", folder / "folder"]
    assert serve(*flags, env=contents.SETTINGS | (OLD_SETTING if had_setting else {})).stop() == 0

    # The setting is needed only at the first start.
    registry = Recorder(serve(*flags, env=contents.SETTINGS).url, key)
    registry.must(("PUT", "/config/:.__GLOBAL:", {"overrideMetadata": OWNER}))
    registry.must(("PUT", "/config/:.new:", {"normalize": True}))
    options = {scope: registry.must(("GET", f"/config/{scope}?defaultToGlobal=true", None))
               for scope in ("no-versions", "other", ":.staging:other", ":.prod:orders", ":.new:other")}
    assert [one[LEVEL] for one in options.values()] == ["NONE", "FULL_TRANSITIVE", "FORWARD", "BACKWARD", "BACKWARD"]
    inherits_each = had_setting or release not in archive.BEFORE_0_14
    assert [one.get("overrideMetadata") == OWNER for one in options.values()] == [inherits_each] * 4 + [True]


@pytest.mark.long
@pytest.mark.needs("git-checkout")
@pytest.mark.parametrize("storage", ["folder", "table"])
@pytest.mark.parametrize("seed", range(8))
def test_options_and_ids_stay_and_the_last_release_then_refuses_the_data(released_program, serve, dynamodb, tmp_path, storage, seed):
    place = ["--data", tmp_path / "data"] if storage == "folder" else Tables(dynamodb).flags(Tables(dynamodb).new())
    settings = OLD_SETTING if seed % 2 else {}
    old = serve(*place, env=settings, command=[released_program])
    configure(Registry(old.url), draw_configs(seed))
    ids, before = register_all(Registry(old.url)), in_force(Registry(old.url))
    assert old.stop() == 0

    new = serve(*place, env=settings)
    assert (register_all(Registry(new.url)), in_force(Registry(new.url))) == (ids, before)
    for subject in SUBJECTS[::2]:
        Registry(new.url).do("PUT", f"/config/{quoted(subject)}", {"validateRules": True})
        before[subject]["validateRules"] = True
    assert new.stop() == 0

    later = serve(*place)
    assert (register_all(Registry(later.url)), in_force(Registry(later.url))) == (ids, before)
    assert later.stop() == 0

    command = [released_program, "serve", *map(str, place), "--listen", "127.0.0.1:0"]
    refused = subprocess.run(command, env=clean_env(MADE_UP_AWS | settings), capture_output=True, text=True, timeout=60, check=False)
    assert refused.returncode != 0 and "layout 4" in refused.stderr, refused
