"""Git's environment and configuration hide no version from `check --git`."""
import pytest

from support.schema_trees import commit, git, said, write


def order(**defaults):
    kinds = {int: "int", bool: "boolean", str: "string"}
    return {"type": "record", "name": "Order", "fields": [{"name": name, "type": kinds[type(value)], "default": value} for name, value in defaults.items()]}


def setting(name, value):
    return {"GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": name, "GIT_CONFIG_VALUE_0": value}


SURROUNDINGS = [
    {},
    *({f"GIT_{kind}_PATHSPECS": "1"} for kind in ("LITERAL", "GLOB", "NOGLOB", "ICASE")),
    *({name: "/nowhere"} for name in ("GIT_DIR", "GIT_COMMON_DIR", "GIT_INDEX_FILE")),
    *(setting("log.diffMerges", form) for form in ("remerge", "dense-combined", "off")),
    setting("i18n.logOutputEncoding", "UTF-16"),
    setting("diff.orderFile", "missing"),
    setting("log.follow", "true"),
    setting("log.showRoot", "false"),
    setting("color.ui", "always"),
    setting("format.pretty", "oneline"),
]


@pytest.fixture
def broken(tmp_path):
    """The edit breaks only against the second of three versions, which a merge has brought in."""
    commit(tmp_path, {"registrar.toml": 'roots = ["schemas"]\nlevel = "BACKWARD_TRANSITIVE"', "schemas/order.avsc": order()})
    for version in order(note=0), order(rush=False):
        git(tmp_path, "checkout", "-B", "topic")
        commit(tmp_path, {"schemas/order.avsc": version})
        git(tmp_path, "checkout", "main")
        git(tmp_path, "merge", "--no-ff", "--no-gpg-sign", "-m", "Merge", "topic")
    write(tmp_path, {"schemas/order.avsc": order(note="")})
    return tmp_path


def test_no_variable_or_setting_hides_an_older_version(broken, registrar):
    for env in SURROUNDINGS:
        done = registrar("check", "--git", "main", env=env)
        assert done.returncode == 3 and "incompatible" in done.stdout, (env, done.stdout, done.stderr)


def test_no_replacement_or_graft_hides_an_older_version(broken, registrar):
    git(broken, "replace", "--graft", "main")
    write(broken, {".git/info/grafts": (broken / ".git/refs/heads/main").read_text()})
    assert "incompatible" in said(registrar("check", "--git", "main"), 3)


def test_object_directories_and_safe_directory_keep_working(broken, registrar):
    (broken / ".git/objects").rename(broken / ".objects")
    env = {"GIT_OBJECT_DIRECTORY": str(broken / ".objects"), "GIT_TEST_ASSUME_DIFFERENT_OWNER": "1"}
    assert "dubious ownership" in registrar("check", "--git", "main", env=env).stderr

    write(broken, {".gitconfig": "[safe]\ndirectory = *\n"})
    assert "incompatible" in said(registrar("check", "--git", "main", env=env), 3)
