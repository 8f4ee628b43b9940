"""Visits the web UI as a browser without scripts does."""
import html
import re
from html.parser import HTMLParser
from typing import NamedTuple
from urllib.parse import urlencode, urlsplit

from serve.http_client import Http


class Button(NamedTuple):
    """A button with the request that it sends if its form is untouched."""

    label: str
    method: str
    action: str
    fields: dict


class Page(HTMLParser):
    """The links of a page, and its forms as a browser would send them untouched."""

    def __init__(self, body, status=200, location=None):
        super().__init__()
        self.links, self.forms, self.ids, self.text_area, self.menu = [], [], [], None, None
        self.status, self.location = status, location
        self.inputs, self.form_ids, self.pressable, self.is_in_button = [], {}, [], False
        self.html = body.decode()
        self.feed(self.html)

    def handle_starttag(self, tag, attributes):
        of = dict(attributes)
        self.text_area = of.get("name") if tag == "textarea" else None
        self.ids += [of["id"]] if "id" in of else []
        if tag == "a":
            self.links.append(of.get("href", "").partition("#")[0])
        elif tag == "form":
            self.form_ids[of.get("id")] = len(self.forms)
            self.forms.append((of.get("method", "get").upper(), of.get("action", ""), {}))
            self.inputs.append({})
        elif tag == "select":
            self.menu = of["name"]
        elif tag == "option" and self.menu and ("selected" in of or self.menu not in self.inputs[-1]):
            self.inputs[-1][self.menu] = of.get("value") or ""
        elif tag == "button" and of.get("type") != "button" and "hidden" not in of:
            self.pressable.append([of, len(self.forms) - 1, ""])
            self.is_in_button = True

        if tag in ("input", "button") and self.forms and of.get("name") and ("checked" in of or of.get("type") not in ("checkbox", "radio")):
            self.forms[-1][2].setdefault(of["name"], of.get("value") or "")
            if tag == "input":
                self.inputs[-1].setdefault(of["name"], of.get("value") or "")

    def handle_data(self, text):
        if self.text_area:
            self.forms[-1][2][self.text_area] = text
            self.inputs[-1][self.text_area] = text.removeprefix("\n")
        elif self.is_in_button:
            self.pressable[-1][2] += text

    def handle_endtag(self, tag):
        self.text_area = None
        self.menu = None if tag == "select" else self.menu
        self.is_in_button &= tag != "button"

    @property
    def text(self):
        """The words of the page below its menu."""
        main = self.html.partition("<main")[2].partition(">")[2].partition("</main>")[0]
        return " ".join(html.unescape(re.sub("<.*?>", "", re.sub("</(p|td|th|li|h1|h2|div)>", " ", main))).split())

    @property
    def buttons(self):
        found = []
        for of, enclosing, label in self.pressable:
            form = self.form_ids[of["form"]] if "form" in of else enclosing
            method, action, _ = self.forms[form]
            own = {of["name"]: of.get("value") or ""} if "name" in of else {}
            found.append(Button(label.strip(), method, of.get("formaction", action), self.inputs[form] | own))
        return found

    def href(self, label):
        """Returns the whole address of the first link with this text or accessible name."""
        for attributes, text in re.findall("<a ([^>]*)>(.*?)</a>", self.html, re.S):
            if label == html.unescape(re.sub("<.*?>", "", text)) or f'aria-label="{html.escape(label)}"' in attributes:
                return html.unescape(re.search('href="([^"]*)"', attributes)[1])
        raise AssertionError(f"no link {label!r} in: {self.text}")


class Browser:
    def __init__(self, url):
        self.url, self.cookie = url, ""
        self.connection = Http(url).connection

    def exchange(self, method, target, body, headers):
        """Returns the status, the headers and the body of the response."""
        self.connection.request(method, target, body, headers)
        answer = self.connection.getresponse()
        return answer.status, {name.lower(): value for name, value in answer.getheaders()}, answer.read()

    def send(self, method, target, fields=None):
        headers = {"Cookie": self.cookie, "Origin": self.url, "Content-Type": "application/x-www-form-urlencoded"}
        status, answered, body = self.exchange(method, target, fields and urlencode(fields), headers)
        self.cookie = answered.get("set-cookie", self.cookie).partition(";")[0]
        assert status < 500, f"{method} {target}: {status}"
        return Page(body if answered.get("content-type", "").startswith("text/") else b"", status, answered.get("location"))

    def open(self, address):
        """Returns the page at an address, which may be one below /ui/, after its redirects."""
        parts = urlsplit(address if address.startswith("/") else f"/ui/{address}")
        return self.followed(self.send("GET", f"{parts.path}?{parts.query}".rstrip("?")))

    def followed(self, page):
        return self.open(page.location) if page.location else page

    def press(self, page, label, **typed):
        """Presses the first button with this label, and returns the page that follows."""
        button = next((button for button in page.buttons if button.label == label), None)
        assert button, f"no button {label!r} in: {page.text}"
        return self.submit(button, **typed)

    def submit(self, button, **typed):
        if button.method == "GET":
            return self.open(f"{button.action}?{urlencode(button.fields | typed)}")
        return self.followed(self.send("POST", button.action, button.fields | typed))

    def sign_in(self, key):
        _, action, fields = next(form for form in self.send("GET", "/ui/sign-in").forms if form[0] == "POST")
        self.send("POST", action, fields | {"secret": key})
