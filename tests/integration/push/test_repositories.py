"""Any repository goes in with `init` and `push`, and what comes out can be pushed again."""
import io
import json
import random
import re
import tarfile

import pytest

from serve.stub import forward
from support.registry import Registry
from support.schema_trees import closed, commit, record, said, write

BASE = "https://example.com/s/"
ADDRESS = closed(postcode={"type": "string"})


def test_init_leaves_out_what_would_stop_a_push(online, tmp_path):
    named = ADDRESS | {"$id": BASE + "address"}
    stops = {
        "samples/one.json": {"type": "error", "fields": ["town"]}, "broken.avsc": "{", "address/current.json": named | {"title": "Next"},
        "copy/address.json": named, "needs.proto": 'message {', "above.proto": 'import "needs.proto";',
        "ring/a.avsc": record("A", b="B"), "ring/b.avsc": record("B", a="A"), "odd/subject.json": "{",
    }
    write(tmp_path, stops | {"address/1.json": named, "parcel.json": closed(to={"$ref": named["$id"]}), "buf.yaml": "[",
                             "inner/registrar.toml": "", "inner/c.avsc": record("C")})
    (tmp_path / "address/latest.json").symlink_to("1.json")
    printed = said(online("init"))
    assert printed.count(" is left out: ") == 3 and "10 paths are left out in all" in printed
    explained = re.findall(r'(?m)^  "/?(\S+)", # \S', (tmp_path / "registrar.toml").read_text())
    assert set(explained) == {*stops, "inner", "address/latest.json"}
    said(online("push"))
    assert Registry(online.url).get("/subjects") == ["address/1.json", "parcel.json"]
    assert "changes: 0," in said(online("push", "address/1.json"))


def test_init_keeps_the_namesake_of_a_file_that_it_leaves_out(online, tmp_path):
    write(tmp_path, {"a.avsc": "{", "good/a.avsc": record("A"), "good/b.avsc": record("B")})
    said(online("init"))
    said(online("push"))
    assert Registry(online.url).get("/subjects") == ["A", "B"]


def documents(base, address):
    files = {"common/address.json": ADDRESS, "events/parcel.json": closed(to={"$ref": address}),
             "events/route.json": closed(load={"$ref": "parcel.json"})}
    return {name: one | ({"$id": base + name} if base else {}) for name, one in files.items()}


@pytest.mark.parametrize("way", ["*", "events/route.json", "download"])
@pytest.mark.parametrize("base, address", [("", "../common/address.json"), (BASE, "../common/address.json"), (BASE, BASE + "common/address.json")])
def test_what_comes_out_goes_in_again(online, serve, tmp_path, base, address, way):
    write(tmp_path / "in", documents(base, address))
    said(online("push", "in"))
    if way == "download":
        downloaded = Registry(online.url).download("download?subject=events/route.json&version=1&imports=true")
        with tarfile.open(fileobj=io.BytesIO(downloaded)) as archive:
            write(tmp_path / "out", {one.name: archive.extractfile(one).read() for one in archive})
    else:
        said(online("pull", way, "--to=out"))
    other = f"--url={serve().url}"
    said(online("push", "out", other))
    done = online("encode", "--subject=events/route.json", other, input='{"load": {"to": {"postcode": 1}}}')
    assert done.returncode and "postcode" in done.stderr
    if way == "*":
        assert "changes: 0," in said(online("push", "out"))


def test_one_record_in_two_subjects_goes_in_again(online):
    for subject in ("a-value", "b-value"):
        Registry(online.url).register(subject, record("A"))
    said(online("pull", "*", "--to=out"))
    assert "changes: 0," in said(online("push", "out"))


@pytest.mark.parametrize("moved, status", [("enum Size { S = 0; L = 1; X = 2; } Size", 0), ("enum Size { S = 0; } Size", 3),
                                           ("enum Kind { S = 0; L = 1; } Kind", 3)])
def test_an_enum_may_move_with_its_name_and_constants(registrar, tmp_path, moved, status):
    write(tmp_path, {"old.proto": 'syntax = "proto3"; package p; enum Size { S = 0; L = 1; } message M { Size size = 1; }',
                     "new.proto": f'syntax = "proto3"; package p; message M {{ {moved} size = 1; }}'})
    said(registrar("lint", "new.proto", "--against=old.proto"), status)


def test_files_that_share_their_comparisons_get_the_verdicts_of_a_registry(online, tmp_path):
    chance, files = random.Random(1), {}
    for number in range(24):
        used = chance.sample(range(number), min(number, 2))
        imports = "".join(f'import "{one}.proto";' for one in used)
        fields = "".join(f"{chance.choice('AB')}{one} f{one} = {one + 3};" for one in used)
        files[f"{number}.proto"] = f"""syntax = "proto3"; {imports}
            message A{number} {{ int32 n = 1; A{number} next = 2; {fields} }} message B{number} {{ bool b = 1; }}"""
    commit(tmp_path, files)
    said(online("push"))
    write(tmp_path, {name: files[name].replace("int32", kind) for name, kind in [("0.proto", "int64"), ("3.proto", "bytes"), ("6.proto", "bytes")]})
    ours = {one["source"] for one in json.loads(online("check", "--git=main", "--output=json").stdout) if one["findings"]}
    plan = json.loads(online("push", "--dry-run", "--output=json").stdout)["plan"]
    assert ours == {step["file"] for step in plan if step["action"] == "refused"} and 2 < len(ours) < len(files)



@pytest.mark.parametrize("fields", [200, 5000])
def test_the_comparison_marks_only_the_changed_lines(online, fields):
    registry, kinds = Registry(online.url), {f"f{number}": "int" for number in range(fields)}
    for changed in ({}, {"f1": "long", f"f{fields - 2}": "long"}):
        registry.register("s", record("A", **kinds | changed))
    assert Registry(online.url).page("difference?subject=s").count("<mark>") == 4


def test_keep_last_asks_for_the_usage_once(serve, stub, registrar):
    url, paths = serve(env={"REGISTRAR_USAGE": "true"}).url, []
    for number in range(12):
        Registry(url).register("s", record("A") | {"doc": str(number)})

    def counted(request):
        paths.append(request.path)
        return forward(url, request)

    said(registrar("delete", "s", "--keep-last=1", "--yes", "--url", stub(counted).url))
    assert sum("/x/usage" in path for path in paths) == 1, paths

