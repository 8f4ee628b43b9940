"""`import --watch` reads only what the feed of its source names, and everything if there is no feed."""
import json
import os
import signal
import subprocess

import pytest

from serve.process import binary, clean_env
from support.registry import Registry, record, reference, until

LOGGED = {"REGISTRAR_REQUEST_LOG": "true", "REGISTRAR_LOG_FORMAT": "json"}


@pytest.mark.parametrize("has_feed", [True, False])
def test_a_watch_follows_with_and_without_a_feed(serve, tmp_path, has_feed):
    logs = [tmp_path / "source.log", tmp_path / "target.log"]
    with logs[0].open("w") as source_log, logs[1].open("w") as target_log:
        source = Registry(serve(env=LOGGED | {"REGISTRAR_CHANGES": json.dumps(has_feed)}, log=source_log).url)
        target = Registry(serve(env=LOGGED | {"REGISTRAR_ID_RANGE": "1000000-2000000"}, log=target_log).url)

    def reads_of_the_bystander():
        return [log.read_text().count("bystander") for log in logs]

    def is_copied():
        until(lambda: target.versions() == source.versions())

    source.register("bystander", "string")
    source.register("gone", "long")
    command = [os.path.abspath(binary()), "import", "--from", source.url, "--url", target.url, "--watch", "1"]
    env = clean_env({"HOME": str(tmp_path), "AWS_EC2_METADATA_DISABLED": "true"})
    with subprocess.Popen(command, cwd=tmp_path, env=env, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as watch:
        try:
            assert any("following the source" in line for line in watch.stderr)
            before = reads_of_the_bystander()
            source.register("base", record("Base"))
            source.register("user", record("User", "Base"), references=[reference("Base", "base")])
            source.do("PUT", "/config/user", {"compatibility": "FULL"})
            source.do("DELETE", "/subjects/gone")
            is_copied()
            source.do("DELETE", "/subjects/gone?permanent=true")
            is_copied()
            until(lambda: target.ask("GET", "/config/user")[1] == {"compatibilityLevel": "FULL"})
            # Without a feed, the round that has copied these may still be reading.
            until(lambda: [now == then for now, then in zip(reads_of_the_bystander(), before, strict=True)] == [has_feed] * 2,
                  lambda: (before, reads_of_the_bystander()))

            # A change of more than a subject, and a gap in the feed, make it read everything.
            source.do("PUT", "/config", {"compatibility": "NONE"})
            until(lambda: target.get("/config") == {"compatibilityLevel": "NONE"})
            source.do("PUT", "/x/changes", {"enabled": False})
            source.register("unseen", "int")
            source.do("PUT", "/x/changes", {"enabled": has_feed})
            is_copied()
            source.register(":.team:new", "int")
            is_copied()
            source.do("PUT", "/mode/:.__GLOBAL:", {"mode": "READONLY"})
            watch.send_signal(signal.SIGINT)
            output, notes = watch.communicate(timeout=120)
            assert watch.returncode == 0 and "differences: 0" in output, notes
        finally:
            watch.kill()
