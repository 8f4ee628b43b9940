"""An import from Karapace names the subjects whose Protobuf producers will fail, and its cure works."""
import json
import os
import re
import shlex
import subprocess

from serve.process import binary, clean_env
from serve.stub import Response, forward
from support.registry import Registry, until

# Each has the subject, the descriptor that the producer sends, and the text that Karapace 6.2.0 stored for it.
PLAIN = ("visits-value",
    "Cg1hY21lL2djLnByb3RvEgRzaG9wIhQKBVZpc2l0EgsKA3VybBgBIAEoCWIGcHJvdG8z",
    """syntax = "proto3";
package shop;

message Visit {
  string url = 1;
}
""")
MAPPED = ("clicks-value",
    "CgxhY21lL2cucHJvdG8SBHNob3AibAoFQ2xpY2sSCwoDdXJsGAEgASgJEicKBmxhYmVscxgCIAMoCzIXLnNob3AuQ2xpY2suTGFiZWxzRW50cnkaLQoLTGFi"
    "ZWxzRW50cnkSCwoDa2V5GAEgASgJEg0KBXZhbHVlGAIgASgJOgI4AWIGcHJvdG8z",
    """syntax = "proto3";
package shop;

message Click {
  string url = 1;
  repeated .shop.Click.LabelsEntry labels = 2;

  message LabelsEntry {
    string key = 1;
    string value = 2;
  }
}
""")
RESERVING = ("carts-value", None, PLAIN[2].replace("  string", "  reserved 2, 5;\n  string"))


def test_the_producer_of_a_map_is_named_and_cured(online, tmp_path):
    with (tmp_path / "schemas.dump").open("w") as dump:
        for number, (subject, _, text) in enumerate((PLAIN, MAPPED, RESERVING), 1):
            key = {"keytype": "SCHEMA", "subject": subject, "version": 1, "magic": 1}
            value = {"subject": subject, "version": 1, "id": number, "schema": text, "deleted": False, "schemaType": "PROTOBUF"}
            print(*(json.dumps(part, separators=(",", ":")) for part in (key, value)), sep="\t", file=dump)
    done = online("import", "--from-topic-dump", "schemas.dump")
    said = done.stdout + done.stderr
    assert done.returncode == 0 and re.findall(r"warning: (\S+-value)", said) == [RESERVING[0], MAPPED[0]], said

    def produce(subject, descriptor, _):
        return Registry(online.url).ask("POST", f"/subjects/{subject}/versions", {"schemaType": "PROTOBUF", "schema": descriptor})

    assert (produce(*PLAIN)[1]["id"], produce(*MAPPED)[0]) == (1, 409)
    assert online(*shlex.split(re.search("`registrar (config .*?)`", said)[1])).returncode == 0
    status, cured = produce(*MAPPED)
    assert online("config", MAPPED[0], "--level", "BACKWARD").returncode == 0
    assert (status, produce(*MAPPED)[1]["id"]) == (200, cured["id"])


def test_the_switch_of_the_guide_needs_no_mode_of_the_source(serve, stub, registrar, tmp_path):
    old, new, log = Registry(serve().url), Registry(serve(env={"REGISTRAR_ID_RANGE": "1000000-2147483647"}).url), tmp_path / "log"
    no_route = Response({"error_code": 404, "message": "Not Found"}, 404)
    source = stub(lambda request: no_route if request.path.startswith(("/mode", "/x/")) else forward(old.url, request))
    old.register("early", "int")
    command = [os.path.abspath(binary()), "import", "--from", source.url, "--url", new.url, "--watch", "--keep-mode", ":.:"]
    with log.open("w") as file, subprocess.Popen(command, cwd=tmp_path, env=clean_env({"HOME": str(tmp_path)}), stdout=file, stderr=file) as watch:
        try:
            until(lambda: "following" in log.read_text() or watch.poll() is not None, log.read_text)
            old.register("late", "long")
        finally:
            watch.terminate()
    assert watch.returncode == 1 and "the watch is paused" in log.read_text(), log.read_text()
    finished = registrar(*shlex.split(log.read_text().rpartition("run: registrar ")[2]))
    assert finished.returncode == 0 and new.versions() == old.versions(), finished
    assert new.register("afterwards", "string")["id"] > 2
