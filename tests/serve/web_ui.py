"""The pages of the web UI that show a subject, and the bounds that every page keeps."""
import re
from urllib.parse import urlencode

from serve.http_client import Http
from serve.raw_http import request

MAX_PAGE_BYTES = 6_000_000
MAX_MEGABYTES = 256
VIEWS = ("", "text", "stored", "references", "example", "history", "settings")
# The pages that need no subject.
GENERAL = tuple("/ui/" + page for page in (
    "subjects", "subjects?context=*&state=all", "subjects?q=a", "subjects?sort=change", "versions", "contexts", "settings", "statistics", "audit",
    "audit?principal=anonymous", "api", "check", "lookup", "decode"))


def address(page: str, **query: object) -> str:
    return f"/ui/{page}?{urlencode(query).replace('+', '%20')}"


def pages_of(subject: str, schema_id: int) -> list[str]:
    """Every page and view of a subject in the default context. `schema_id` is that of its latest version."""
    return [
        *(address("version", subject=subject, view=view) for view in VIEWS),
        *(address(page, subject=subject) for page in ("subject", "difference", "delete", "restore", "audit")),
        address("difference", subject=subject, old=1, new=1),
        address("check", subject=subject, **{"from": 1}),
        address("register", subject=subject, **{"from": 1}),
        address("settings", scope=subject),
        address("subjects", by="name", q=subject),
        address("lookup", q=schema_id),
        # `{}` for JSON Schema. In the other languages the decoder reads the schema, too, and may then refuse the bytes.
        address("decode", message=f"00{schema_id:08x}7b7d"),
    ]


def fault_of(headers: dict[str, str], body: bytes) -> str | None:
    """What is wrong with the response to a request for a page, apart from its status."""
    if not headers.get("content-type", "").startswith("text/html") or not body.endswith(b"</html>"):
        return f"not a whole page: {body[:200]!r}"
    if len(body) > MAX_PAGE_BYTES:
        return f"a page of {len(body)} bytes"
    if b"This page would have more than" in body or b"This page is longer than" in body:
        return "the page was refused for its length, where a part of it should have been cut"
    return None


class Forms:
    """Makes the requests of forms in one session. They are for the host `localhost`, as all of `raw_http` are."""

    def __init__(self, http: Http) -> None:
        page = http.get("/ui/check", headers={"Host": "localhost"})
        self.token = re.findall(r'name="token" value="(.*?)"', page.body.decode())[0]
        self.cookie = page.headers["set-cookie"].split(";")[0]

    def post(self, page: str, **fields: str) -> bytes:
        parts = (f'--part\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{value}\r\n'
                 for name, value in {"token": self.token, **fields}.items())
        headers = [("Origin", "http://localhost"), ("Cookie", self.cookie), ("Content-Type", "multipart/form-data; boundary=part")]
        return request("POST", "/ui/" + page, "".join(parts) + "--part--\r\n", headers)
