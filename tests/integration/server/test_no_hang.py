"""Every request of `serve` ends with a response, whatever it waits for."""
import json
import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import parse_qsl, urlencode

from released import archive, contents
from serve.hostile import bombs
from serve.http_client import Http
from serve.paths import ROOT
from support.browsing import Browser

PATIENCE = 60


def test_pages_answer_when_a_subject_has_a_large_schema(serve):
    client = Http(serve().url, timeout=PATIENCE)
    for subject in range(35):
        fields = [{"name": f"field_{n}", "type": "string", "doc": f"what field {n} of record {subject} is for"} for n in range(600)]
        schema = json.dumps({"type": "record", "name": "Wide", "fields": fields})
        assert client.post(f"/subjects/wide-{subject}/versions", {"schema": schema}).status == 200
    for page in ("/ui/subjects", "/ui/subject?subject=wide-0"):
        answer = client.get(page)
        assert (answer.status, b"wide-0" in answer.body) == (200, True)


def test_requests_behind_a_thread_that_never_comes_free_end_at_the_time_limit(serve):
    limits = {"REGISTRAR_REQUEST_SECONDS": "1", "REGISTRAR_WORK_SECONDS": "2", "REGISTRAR_MAX_CHECK_STEPS": str(10**15)}
    url = serve(env=limits).url
    _, kind, old, new = next(pair for pair in bombs.pairs() if pair[0] == "JSON patterns")
    assert Http(url).post("/subjects/s/versions", {"schemaType": kind, "schema": old}).status == 200

    def send(request):
        return Http(url, timeout=PATIENCE).send(*request, headers={"X-Request-ID": "mine"})

    endless = send(("POST", "/compatibility/subjects/s/versions", {"schemaType": kind, "schema": new}))
    assert (endless.status, endless.json["error_code"], endless.headers["x-request-id"]) == (503, 503, "mine")
    assert "after 3 s (REGISTRAR_WORK_SECONDS)" in endless.json["message"]

    large = {"schema": json.dumps({"type": "fixed", "name": "F", "size": 1, "doc": "d" * 50_000})}
    queued = [("POST", "/subjects/t/versions", large), ("GET", "/schemas"), ("GET", "/ui/subject?subject=s")]
    with ThreadPoolExecutor(len(queued)) as threads:
        write, read, page = threads.map(send, queued)
    assert (write.status, read.status, page.status) == (503, 503, 503)
    assert ["may have taken effect" in one.json["message"] for one in (write, read, endless)] == [True, False, False]
    assert page.headers["content-type"].startswith("text/html") and b"REGISTRAR_WORK_SECONDS" in page.body
    assert send(("GET", "/subjects")).json == ["s"]


def kind_of(target):
    """Addresses of one kind differ only in the names that they have."""
    path, _, query = target.partition("?")
    return path, frozenset((name, value if name == "view" else "") for name, value in parse_qsl(query))


def test_every_page_and_form_answers_when_all_work_counts_as_long(serve, tmp_path):
    """The entry point `long_work` of the conformance run does this for every route."""
    stored = archive.unpack("f71c3dc", tmp_path)
    key_file = tmp_path / "keys"
    key_file.write_text(contents.METADATA_KEY)
    key_file.chmod(0o600)
    browser = Browser(serve("--data", stored / "folder", "--key-file", key_file, env={"REGISTRAR_LONG_WORK_BYTES": "0"}).url)
    browser.sign_in(json.loads((stored / "folder.json").read_text())["key"])

    todo, seen, kinds, forms = ["/ui/subjects", "/ui/sign-in", "/ui/authorize", "/ui/callback", "/ui/exporters"], set(), Counter(), {}
    while todo:
        target = todo.pop(0)
        if target.startswith("/ui/") and target not in seen and kinds[kind_of(target)] < 25:
            seen.add(target)
            kinds[kind_of(target)] += 1
            page = browser.send("GET", target)
            todo += page.links + [f"{action}?{urlencode(fields)}" for method, action, fields in page.forms if method == "GET"]
            forms |= {(kind_of(action), *sorted(fields)): (action, fields) for method, action, fields in page.forms if method == "POST"}
    # The answer to a form may offer the next one, as a check offers the registration.
    todo, sent = list(forms.values()), set()
    while todo:
        todo.sort(key=lambda form: "sign-" in form[0])
        action, fields = todo.pop(0)
        if (kind := (kind_of(action), *sorted(fields))) not in sent:
            sent.add(kind)
            filled = fields | ({"schema": '"string"', "subject": "new"} if "check" in action else {})
            todo += [form[1:] for form in browser.send("POST", action, filled).forms if form[0] == "POST"]

    source = next(text for file in (ROOT / "shared/pages/src").rglob("*.rs") if "enum PageName" in (text := file.read_text()))
    pages = re.findall(r"^    (\w+),$", source.partition("enum PageName")[2].partition("}")[0], re.M)
    reached = {path.removeprefix("/ui/").replace("-", "") for path, _ in [*kinds, *(kind[0] for kind in sent)]}
    assert len(pages) > 20 and sorted({page.lower() for page in pages} - reached) == []
