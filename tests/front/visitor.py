"""A client of the pages that keeps cookies as a browser does."""
import html.parser
import http.client
import ssl
from pathlib import Path
from urllib.parse import urlencode, urlsplit

from conformance.ministack.certificates import certificate

CERTIFICATE = certificate("pages")[0]
# For `deployed`.
TLS = CERTIFICATE, str(Path(CERTIFICATE).with_suffix(".key"))
TRUST = ssl.create_default_context(cafile=CERTIFICATE)


class Page(html.parser.HTMLParser):
    """An answer, with the addresses that its elements name and the values of its inputs."""

    def __init__(self, answer):
        super().__init__()
        self.status, self.headers, self.body = answer.status, answer.headers, answer.read()
        self.cookies = self.headers.get_all("set-cookie", [])
        self.links, self.inputs = [], {}
        if self.headers.get_content_type() == "text/html":
            self.feed(self.body.decode())

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        self.links += [attributes[name] for name in ("href", "src", "action", "formaction") if name in attributes]
        if tag == "input":
            self.inputs[attributes.get("name")] = attributes.get("value")

    @property
    def leads_to(self):
        """The status, and the path of a redirect."""
        return self.status, urlsplit(self.headers.get("location", "")).path


class Visitor:
    def __init__(self, ui_url):
        self.url = urlsplit(ui_url)
        self.root, self.origin = self.url.path, "https://" + self.url.netloc
        self.cookies = {}

    @property
    def cookie_header(self):
        return {"Cookie": "; ".join("%s=%s" % pair for pair in self.cookies.items())} if self.cookies else {}

    def send(self, method, path, body=None, headers=None):
        """Sends a request for a whole path, and follows no redirect."""
        connection = http.client.HTTPSConnection(self.url.netloc, timeout=60, context=TRUST)
        try:
            connection.request(method, path, body, {"Accept": "text/html,*/*;q=0.8"} | self.cookie_header | (headers or {}))
            page = Page(connection.getresponse())
        finally:
            connection.close()
        for cookie in page.cookies:
            name, _, value = cookie.split(";")[0].partition("=")
            self.cookies[name] = value
            if "Max-Age=0" in cookie.split("; "):
                del self.cookies[name]
        return page

    def get(self, path):
        """Gets a path below that of the pages."""
        return self.send("GET", self.root + path)

    def sign_in(self, key, origin=None):
        _, key_id, secret = key.split("_", 2)
        form = {"token": self.get("/sign-in").inputs["token"], "key": key_id, "secret": secret}
        headers = {"Origin": origin or self.origin, "Content-Type": "application/x-www-form-urlencoded"}
        return self.send("POST", self.root + "/sign-in", urlencode(form), headers)
