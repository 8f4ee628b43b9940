"""The files of a release, packed around the program under test."""
import json
import os
import platform
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

import cfnlint.api
from deploy.stack import packaged
from samcli.yamlhelper import yaml_parse
from samtranslator.translator.transform import transform
from serve.paths import ROOT
from serve.process import binary


def output(*command, **options):
    return subprocess.check_output(command, text=True, **options)


def pack(*arguments):
    output(sys.executable, ROOT / "infra/release/pack.py", *arguments)


def check_program(checks, work, out):
    pack("program", platform.machine() + "-unknown-linux-gnu", binary(), out)
    # Unlike pip, this tool verifies the hashes in the wheel.
    output(sys.executable, "-m", "wheel", "unpack", "-d", work, *out.glob("*.whl"))
    output(sys.executable, "-m", "pip", "install", "-qq", "--no-index", "--find-links", out, "--prefix", work, "registrar")
    output("tar", "-xzmf", *out.glob("*.tar.gz"), "-C", work)
    for name, program in (("wheel", "bin/registrar"), ("archive", "registrar")):
        checks.equal(output(work / program, "--version"), output(binary(), "--version"), "the program of the %s runs" % name)


def check_template(checks, out):
    """Returns the key of each function's code."""
    def resources(prefix):
        return transform(yaml_parse(text), {"CodeBucket": "bucket", "CodeKeyPrefix": prefix}, None)["Resources"]

    pack("template", out)
    text = (out / "template.yaml").read_text()
    checks.equal(cfnlint.api.lint(text), [], "template: no finding of cfn-lint")
    built, source = json.loads(json.dumps(yaml_parse(text))), json.loads(packaged("template.yaml"))
    functions = [name for name, resource in source["Resources"].items() if resource["Type"].endswith("::Function")]
    del built["Parameters"]["CodeBucket"], built["Parameters"]["CodeKeyPrefix"]
    del built["Parameters"]["Architecture"], source["Parameters"]["Architecture"]
    checks.equal(built["Globals"]["Function"]["Environment"]["Variables"].pop("STACK_CODE"), {"Fn::Sub": "${CodeBucket}/${CodeKeyPrefix}"},
                 "template: the same zips under another key change the functions")
    for name in functions:
        del source["Resources"][name]["Metadata"]
        del source["Resources"][name]["Properties"]["CodeUri"], built["Resources"][name]["Properties"]["CodeUri"]
    checks.true(built == source, "template: only the code and its processor differ from template.yaml")
    old, new = resources("v1/"), resources("v2/")
    checks.equal({name.partition("Version")[0] for name in new.keys() - old.keys()}, set(functions), "template: new keys publish versions")
    return {name: new[name]["Properties"]["Code"]["S3Key"]["Fn::Sub"] for name in functions}


def check_functions(checks, work, out, keys):
    for name in keys:
        (work / name).mkdir()
        (work / name / "bootstrap").write_text(name)
    pack("functions", work, out)
    for name, key in keys.items():
        with zipfile.ZipFile(out / key.removeprefix("v2/")) as archive:
            checks.equal([(member.filename, member.external_attr >> 16, archive.read(member)) for member in archive.infolist()],
                         [("bootstrap", 0o100755, name.encode())], "%s has the program of %s" % (key, name))
        os.utime(work / name / "bootstrap", (1e9, 1e9))
    pack("sums", out)
    pack("functions", work, out)
    checks.equal(output("sha256sum", "--check", "SHA256SUMS", cwd=out).count(": OK"), len(keys) + 3, "sums hold for zips that are packed again")


def run(checks):
    with tempfile.TemporaryDirectory() as folder:
        work, out = Path(folder), Path(folder, "dist")
        check_program(checks, work, out)
        check_functions(checks, work, out, check_template(checks, out))
