"""`registrar --version` says which stored forms the program writes."""
import re

from serve.http_client import Http


def test_the_version_names_the_commit_and_the_formats_that_are_written(serve, registrar, tmp_path):
    server = serve("--data", tmp_path / "data")
    served = Http(server.url).get("/v1/metadata/version").json
    folder_format = (tmp_path / "data/format").read_text().split()[1]
    commit = "" if served["commitId"] == "Unknown" else f"commit {served['commitId']}, "
    start = f"registrar {served['version']} ({commit}folder format {folder_format}, table layout "
    assert re.fullmatch(re.escape(start) + r"\d+\)\n", registrar("--version").stdout)
    assert registrar("-V").stdout == f"registrar {served['version']}\n"
