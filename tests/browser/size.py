"""The list of subjects in a large registry, timed without a browser. REGISTRAR_BROWSER_SUBJECTS changes its size."""
import html
import http.cookiejar
import json
import os
import re
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import urlencode, urlsplit

from serve.http_client import Http

SUBJECTS = int(os.environ.get("REGISTRAR_BROWSER_SUBJECTS", 100_000))
WRITERS = 8
TRIES = 5
ROWS = 25


def name(number):
    return "topic-%06d-value" % number


def load(site):
    """Registers each subject through the API, with a schema of its own. Returns their number."""
    def write(first):
        client = Http(site["api"])
        for number in range(first, SUBJECTS, WRITERS):
            schema = {"type": "record", "name": "Event%d" % number, "fields": [{"name": "id", "type": "long"}]}
            answer = client.post("/subjects/%s/versions" % name(number), {"schema": json.dumps(schema)}, headers={"X-API-Key": site["key"]})
            assert answer.status == 200, answer

    began = time.monotonic()
    with ThreadPoolExecutor(WRITERS) as writers:
        list(writers.map(write, range(WRITERS)))
    print("%d subjects were registered in %.0f s" % (SUBJECTS, time.monotonic() - began), flush=True)
    return SUBJECTS


def signed_in(site):
    """Returns a function that reads a page in a session."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
    origin = "%s://%s" % urlsplit(site["ui"])[:2]

    def read(path, form=None):
        with opener.open(urllib.request.Request(origin + path, form and urlencode(form).encode(), {"Origin": origin}), timeout=60) as answer:
            return answer.read().decode()

    # The sign-in ends on another page, so that the first try finds nothing of the list in a cache.
    read("/ui/sign-in", {"token": re.search(r'name="token" value="(.*?)"', read("/ui/sign-in"))[1], "secret": site["key"], "next": "decode"})
    return read


def list_all(site, subjects, checks):
    """Returns the milliseconds in which the API lists all names."""
    began = time.perf_counter()
    answer = Http(site["api"]).get("/subjects", headers={"X-API-Key": site["key"]})
    milliseconds = (time.perf_counter() - began) * 1000
    checks.equal(len(answer.json), subjects, "the API lists all subjects")
    return milliseconds


def measure(site, subjects, checks):
    """Returns the milliseconds of the first page, from the connection to the last byte."""
    read = signed_in(site)

    def timed(what, path, numbers):
        times = []
        for _ in range(TRIES):
            began = time.perf_counter()
            page = read(path)
            times.append((time.perf_counter() - began) * 1000)
        print("%d subjects, %s: %.1f ms at best, %.1f ms at first" % (subjects, what, min(times), times[0]), flush=True)
        checks.equal(re.findall(r"<bdi>(topic-.*?)</bdi>", page), [name(number) for number in numbers], what + " has its subjects")
        return min(times), page

    first, page = timed("the first page", "/ui/subjects", range(ROWS))
    checks.true("<samp>%d</samp> subjects" % subjects in page, "the first page counts all subjects")
    # The page reads every name for its counts, so its time grows with the registry.
    print("the first page takes %.1f times as long as the API's list of all names" % (first / list_all(site, subjects, checks)), flush=True)
    timed("the second page", html.unescape(re.search(r'rel="next" href="(.*?)"', page)[1]), range(ROWS, 2 * ROWS))
    last = subjects - 1
    search, _ = timed("a search by the start of the last name", "/ui/subjects?by=name&q=" + name(last).upper(), [last])
    # The search ignores case, so it compares every name too.
    print("that search takes %.1f times as long as the first page" % (search / first), flush=True)
    timed("a search for a field of every subject", "/ui/subjects?by=field&q=id", range(ROWS))
    # A page of a search reads a bounded part of the registry, so the last subject may be several pages away.
    began, pages, path = time.perf_counter(), 0, "/ui/subjects?by=record&q=Event%d" % last
    while path:
        page, pages = read(path), pages + 1
        following = re.search(r'rel="next" href="(.*?)"', page)
        path = following and name(last) not in page and html.unescape(following[1])
    print("a search for the record of the last subject: %.1f ms on %d pages" % ((time.perf_counter() - began) * 1000, pages), flush=True)
    checks.true("<bdi>%s</bdi>" % name(last) in page, "a search finds the last subject")
    return first
