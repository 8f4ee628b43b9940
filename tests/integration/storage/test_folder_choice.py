"""No command starts a registry directly above or below another, and none starts one without saying so."""
import os
import random
import shutil

import pytest

from serve.http_client import Http
from serve.process import NotReady, Serve, binary

CHILD = "registrar-data"
KEY = ["keys", "create", "--principal", "ann"]


def serving(folder, log, *flags):
    with log.open("w") as file:
        return Serve("--listen", "127.0.0.1:0", "--access", "anonymous", *flags, cwd=folder, log=file, command=[os.path.abspath(binary())])


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    folder = tmp_path_factory.mktemp("original")
    with serving(folder, folder / "log") as server:
        assert Http(server.url).post("/subjects/kept/versions", {"schema": '"int"'}).status == 200
        server.stop()
    return folder / CHILD


@pytest.fixture
def log(tmp_path_factory):
    return tmp_path_factory.mktemp("log") / "log"


@pytest.mark.parametrize("seed", [*range(4), *(pytest.param(seed, marks=pytest.mark.long) for seed in range(4, 40))])
def test_a_volume_never_gets_a_second_registry(registrar, original, tmp_path, log, seed):
    chance = random.Random(seed)
    for _ in range(8):
        before = [file.parent for file in tmp_path.rglob("items.db")]
        folder = str(chance.choice([".", CHILD, f"./{CHILD}/", tmp_path, tmp_path / CHILD]))
        words = chance.choice([[*KEY, "--data", folder], ["upgrade", "--data", folder], ["upgrade"], ["serve"], ["serve", "--data", folder],
                               ["restore", original, "--first-id", 50, "--data", folder], ["backup", "--data", original, folder]])
        if words[0] == "serve":
            try:
                with serving(tmp_path, log, *words[1:]) as server:
                    server.stop()
            except NotReady:
                assert folder in words, log.read_text()
            said = log.read_text()
        else:
            said = registrar(*words).stderr

        after = [file.parent for file in tmp_path.rglob("items.db")]
        if before:
            assert after == before and "new, empty" not in said, (words, said)
            is_other = folder in words and (tmp_path / folder).resolve() != before[0]
            assert (f"but {before[0]} does" in said) == is_other, (words, said)
        elif after and original not in words:
            assert f"{after[0]} is a new, empty data folder" in said, (words, said)


def test_a_restore_into_the_working_directory_is_served_and_backed_up(registrar, original, tmp_path, log):
    assert registrar("restore", original, "--data", tmp_path, "--first-id", 950_000_000).returncode == 0
    with serving(tmp_path, log) as server:
        assert Http(server.url).get("/subjects").json == ["kept"]
        assert Http(server.url).post("/subjects/later/versions", {"schema": '"long"'}).json["id"] == 950_000_000
        assert registrar("backup", log.with_name("copy")).returncode == 0


def test_of_two_registries_the_usual_one_is_served_with_a_warning(original, tmp_path, log):
    for folder in (tmp_path, tmp_path / CHILD):
        shutil.copytree(original, folder, dirs_exist_ok=True)
    for flags, served, other in (([], CHILD, tmp_path), (["--data", "."], ".", tmp_path / CHILD)):
        with serving(tmp_path, log, *flags) as server:
            assert server.place == served and f"{other} holds a second registry" in log.read_text()


@pytest.mark.parametrize("name", ["format", "items.db", "lock"])
def test_a_file_of_another_program_is_no_registry(tmp_path, log, name):
    (tmp_path / name).write_text("#!/bin/sh\n")
    with serving(tmp_path, log) as server:
        assert server.place == CHILD
