"""Packs what is built into the files of a release. Equal inputs give equal bytes.

    pack.py program TARGET PROGRAM OUT    an archive and a wheel
    pack.py functions SAM-BUILD OUT       a zip for each function of a folder of `sam build`
    pack.py template OUT                  template.yaml over those zips, for their processor; needs the SAM CLI
    pack.py sums OUT                      SHA256SUMS
"""
import base64
import gzip
import hashlib
import io
import json
import sys
import tarfile
import tomllib
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
VERSION = tomllib.loads((ROOT / "Cargo.toml").read_text())["workspace"]["package"]["version"]
WHEEL_PLATFORMS = {
    "x86_64-unknown-linux-gnu": "manylinux_2_28_x86_64",
    "aarch64-unknown-linux-gnu": "manylinux_2_28_aarch64",
    "x86_64-unknown-linux-musl": "musllinux_1_2_x86_64",
    "aarch64-unknown-linux-musl": "musllinux_1_2_aarch64",
    "x86_64-apple-darwin": "macosx_11_0_x86_64",
    "aarch64-apple-darwin": "macosx_11_0_arm64",
}
# By the field `e_machine` of an ELF header.
PROCESSORS = {b"\x3e\x00": "x86_64", b"\xb7\x00": "arm64"}
CODE_PARAMETERS = {
    "CodeBucket": {"Type": "String", "MinLength": 3, "Description": "S3 bucket with the zips of a release, in this region."},
    "CodeKeyPrefix": {"Type": "String", "MinLength": 1,
                      "Description": "The part of the keys before registrar-read.zip and the other zips. New code needs a new prefix."},
}


def mode_of(name):
    return 0o100755 if Path(name).name in ("registrar", "bootstrap") else 0o100644


def write_zip(path, files):
    with zipfile.ZipFile(path, "w") as archive:
        for name, content in files.items():
            member = zipfile.ZipInfo(name)
            member.external_attr = mode_of(name) << 16
            archive.writestr(member, content, zipfile.ZIP_DEFLATED)


def write_tar(path, files):
    with gzip.GzipFile(path, "wb", 6, mtime=0) as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(content), mode_of(name)
            archive.addfile(member, io.BytesIO(content))


def record_line(name, content):
    digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")
    return f"{name},sha256={digest},{len(content)}\n"


def pack_program(target, program, out):
    if target not in WHEEL_PLATFORMS:
        sys.exit(f"{target} is not one of {', '.join(WHEEL_PLATFORMS)}")
    program, licence = Path(program).read_bytes(), (ROOT / "LICENSE").read_bytes()
    name, tag = f"registrar-{VERSION}", "py3-none-" + WHEEL_PLATFORMS[target]
    write_tar(out / f"{name}-{target}.tar.gz", {"registrar": program, "LICENSE": licence})
    files = {
        f"{name}.data/scripts/registrar": program,
        f"{name}.dist-info/LICENSE": licence,
        f"{name}.dist-info/METADATA": (f"Metadata-Version: 2.1\nName: registrar\nVersion: {VERSION}\nLicense: Apache-2.0\n"
                                       "Summary: A Confluent-compatible schema registry and its command line\n").encode(),
        f"{name}.dist-info/WHEEL": f"Wheel-Version: 1.0\nGenerator: registrar\nRoot-Is-Purelib: false\nTag: {tag}\n".encode(),
    }
    record = f"{name}.dist-info/RECORD"
    files[record] = ("".join(record_line(*file) for file in files.items()) + f"{record},,\n").encode()
    write_zip(out / f"{name}-{tag}.whl", files)


def zip_name(logical_id):
    return f"registrar-{logical_id.removesuffix('Function').lower()}.zip"


def pack_functions(build, out):
    programs = list(Path(build).glob("*Function/bootstrap"))
    if not programs:
        sys.exit(f"{build} has no function; run sam build")
    for program in programs:
        write_zip(out / zip_name(program.parent.name), {"bootstrap": program.read_bytes()})


def processor_of(path):
    with zipfile.ZipFile(path) as archive, archive.open("bootstrap") as program:
        header = program.read(20)
    if not header.startswith(b"\x7fELF") or header[18:] not in PROCESSORS:
        sys.exit(f"{path} has no Linux program for x86_64 or arm64; run sam build")
    return PROCESSORS[header[18:]]


def architecture(out, default):
    """Returns the parameter with the zips' processor as its only value, because the functions cannot start on another."""
    processors = {path.name: processor_of(path) for path in sorted(out.glob("registrar-*.zip"))}
    if len(set(processors.values())) > 1:
        sys.exit(f"the zips in {out} are for different processors: {processors}; pack one build into an empty folder")
    if not processors:
        print(f"{out} has no zips, so the template is for {default}; for another processor, pack the functions first", file=sys.stderr)

    processor = next(iter(processors.values()), default)
    return {"Type": "String", "Default": processor, "AllowedValues": [processor], "Description": "Processor for which the zips are compiled."}


def pack_template(out):
    """SAM takes a folder or a bucket as `CodeUri`, but no condition between them. So one template cannot offer both."""
    from samcli.yamlhelper import yaml_dump, yaml_parse

    # The way through JSON writes out the YAML aliases, which CloudFormation does not read.
    template = json.loads(json.dumps(yaml_parse((ROOT / "template.yaml").read_text())))
    template["Parameters"] = CODE_PARAMETERS | template["Parameters"]
    template["Parameters"]["Architecture"] = architecture(out, template["Parameters"]["Architecture"]["Default"])
    # The same zips under another key give a version a new id, so the function must change too: see template.yaml.
    template["Globals"]["Function"]["Environment"]["Variables"]["STACK_CODE"] = {"Fn::Sub": "${CodeBucket}/${CodeKeyPrefix}"}
    for logical_id, resource in template["Resources"].items():
        if resource["Type"] == "AWS::Serverless::Function":
            del resource["Metadata"]
            key = {"Fn::Sub": "${CodeKeyPrefix}" + zip_name(logical_id)}
            resource["Properties"]["CodeUri"] = {"Bucket": {"Ref": "CodeBucket"}, "Key": key}
    (out / "template.yaml").write_text(yaml_dump(template))


def write_sums(out):
    files = sorted(path for path in out.iterdir() if path.is_file() and path.name != "SHA256SUMS")
    (out / "SHA256SUMS").write_text("".join(f"{hashlib.sha256(path.read_bytes()).hexdigest()}  {path.name}\n" for path in files))


def folder(name):
    Path(name).mkdir(parents=True, exist_ok=True)
    return Path(name)


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["program", target, program, out]: pack_program(target, program, folder(out))
        case ["functions", build, out]: pack_functions(build, folder(out))
        case ["template", out]: pack_template(folder(out))
        case ["sums", out]: write_sums(Path(out))
        case _: sys.exit(__doc__)
