"""Visits the web UI as a browser without scripts does."""
from html.parser import HTMLParser
from urllib.parse import urlencode

from serve.http_client import Http


class Page(HTMLParser):
    """The links of a page, and its forms as a browser would send them untouched."""

    def __init__(self, body):
        super().__init__()
        self.links, self.forms, self.text_area = [], [], None
        self.html = body.decode()
        self.feed(self.html)

    def handle_starttag(self, tag, attributes):
        of = dict(attributes)
        self.text_area = of.get("name") if tag == "textarea" else None
        if tag == "a":
            self.links.append(of.get("href", "").partition("#")[0])
        elif tag == "form":
            self.forms.append((of.get("method", "get").upper(), of.get("action", ""), {}))
        elif tag in ("input", "button") and self.forms and of.get("name") and ("checked" in of or of.get("type") not in ("checkbox", "radio")):
            self.forms[-1][2].setdefault(of["name"], of.get("value") or "")

    def handle_data(self, text):
        if self.text_area:
            self.forms[-1][2][self.text_area] = text

    def handle_endtag(self, tag):
        self.text_area = None


class Browser:
    def __init__(self, url):
        self.url, self.cookie, self.connection = url, "", Http(url).connection

    def send(self, method, target, fields=None):
        headers = {"Cookie": self.cookie, "Origin": self.url, "Content-Type": "application/x-www-form-urlencoded"}
        self.connection.request(method, target, fields and urlencode(fields), headers)
        answer = self.connection.getresponse()
        self.cookie = (answer.getheader("Set-Cookie") or self.cookie).partition(";")[0]
        body = answer.read()
        assert answer.status < 500, f"{method} {target}: {answer.status}"
        return Page(body)

    def sign_in(self, key):
        _, action, fields = next(form for form in self.send("GET", "/ui/sign-in").forms if form[0] == "POST")
        self.send("POST", action, fields | {"secret": key})
