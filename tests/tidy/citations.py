"""Citations of the specification: each leads to a section of a file in tests/spec.

A citation is a file's name with what follows it: `rest-api.md §6.1 C4c`, `rest-api.md appendix A`, `rest-api.md §5 "42201 texts"`,
`avro-canonical.md, stored`. A `§` without a name belongs to the file that was cited last above it, and to rest-api.md where
there is no such file. A conformance case names a section of rest-api.md in its member `section`, or for calls of our own a
page of docs.
"""
import re

FOLDER = "tests/spec"
DEFAULT = "rest-api.md"
SUFFIXES = (".rs", ".py", ".tsv", ".toml", ".yaml", ".md")

NAME = r"(?P<name>[a-z][a-z0-9]*(?:-[a-z0-9]+)*\.md)"
NUMBER = r"§(?P<number>\d+(?:\.\d+)*)"
STEP = r"(?: (?P<step>[A-Z]\d*[a-z]?)\b| step (?P<plain>\d+))?"
QUOTE = r"(?:,? \"(?P<quote>[^\"]+)\")?"
WORDS = r"(?:, (?P<words>[A-Za-z][^);:.\"§]*))?"
CITATION = re.compile(
    r"(?<![\w/.-])(?<!\]\()(?:tests/spec/)?" + NAME + r"(?:(?: (?P<first>(?=§|appendix ))|" + WORDS + r"))"
    r"|(?<!RFC \d{4} )" + NUMBER + STEP + QUOTE + r"(?:, (?P<part>(?:old|new) model))?"
    r"|appendix (?P<letter>[A-Z])\b" + QUOTE.replace("quote", "in_appendix"),
    re.S)


class Specification:
    """The files of tests/spec, with their sections."""

    def __init__(self, root):
        self.texts = {path.name: path.read_text(encoding="utf-8") for path in sorted((root / FOLDER).iterdir())}
        self.own_pages = {str(path.relative_to(root)) for path in (root / "docs").rglob("*.md")}

    def section(self, name, number):
        """The text of a section, up to the next one of its rank; None if there is no such section."""
        lines = self.texts[name].splitlines()
        start = re.compile(r"(#+) (?:Appendix )?%s[. ]" % re.escape(number))
        for at, line in enumerate(lines):
            found = start.match(line)
            if found:
                rank = len(found.group(1))
                ends = (i for i, later in enumerate(lines) if i > at and re.match("#{1,%d} " % rank, later))
                return "\n".join(lines[at:next(ends, len(lines))])
        return None

    def missing(self, name, number):
        """Why a numbered section, or an item of one, is not there; None if it is."""
        if self.section(name, number) is not None:
            return None
        parent, _, item = number.rpartition(".")
        text = self.section(name, parent) if parent else None
        own = re.split(r"\n#+ ", text)[0] if text else ""
        if re.search(r"^%s\. " % item, own, re.M):
            return None
        return "%s has no section %s" % (name, number)

    def text_of(self, name, number):
        return self.section(name, number) or self.section(name, number.rpartition(".")[0]) or ""


def has_step(section, step):
    """Whether a section has the item `C4c`: a part **C.**, in it an item 4., in that an item c."""
    letter, number, small = re.fullmatch(r"([A-Z])(\d*)([a-z]?)", step).groups()
    part = re.search(r"^\*\*%s\. .*?(?=^\*\*[A-Z]\. |\Z)" % letter, section, re.M | re.S)
    if part is None:
        return False
    item = re.search(r"^%s\. .*?(?=^\d+\. |\Z)" % number, part.group(), re.M | re.S) if number else part
    return item is not None and (not small or re.search(r"^ +%s\. " % small, item.group(), re.M) is not None)


def has_heading(text, words):
    """Whether a heading, or a passage set in bold, begins with these words."""
    return re.search(r"^(?:#+ |\W*\*\*)%s" % re.escape(words.strip()), text, re.M | re.I) is not None


def is_numbered(text):
    """Whether sections are cited by number. Then words after a comma are not part of the citation."""
    return re.search(r"^## \d", text, re.M) is not None


def without_comment_signs(text):
    """The text without the signs that begin a line of a comment, so that a citation may go on in the next line."""
    return re.sub(r"\n[ \t]*(?://[/!]?|#)?[ \t]*", "\n", text)


def check_text(specification, name, text):
    """The problems of one file, each with its line."""
    cited = DEFAULT
    text = without_comment_signs(text)
    flat = text.replace("\n", " ")
    for found in CITATION.finditer(flat):
        line = text.count("\n", 0, found.start()) + 1
        for complaint in complaints(specification, cited, found):
            yield "%s:%d" % (name, line), complaint
        if found.group("name") in specification.texts:
            cited = found.group("name")


def complaints(specification, cited, found):
    group = found.groupdict()
    if group["name"]:
        text = specification.texts.get(group["name"])
        if text is None:
            yield "cites %s, and %s has no such file" % (group["name"], FOLDER)
        elif group["words"] and not is_numbered(text) and not has_heading(text, group["words"]):
            yield "%s has no section %r" % (group["name"], group["words"].strip())
        return
    if group["letter"]:
        number, quote = group["letter"], group["in_appendix"]
    else:
        number, quote = group["number"], group["quote"]
    missing = specification.missing(cited, number)
    if missing:
        yield missing
        return
    section = specification.text_of(cited, number)
    if quote and quote.lower() not in section.lower().replace("-", " ") and quote.lower() not in section.lower():
        yield "section %s of %s does not say %r" % (number, cited, quote)
    if group["part"] and not has_heading(section, group["part"]):
        yield "section %s of %s has no part %r" % (number, cited, group["part"])
    if group["step"] and not has_step(section, group["step"]):
        yield "section %s of %s has no step %s" % (number, cited, group["step"])
    if group["plain"] and not re.search(r"^%s\. " % group["plain"], section, re.M):
        yield "section %s of %s has no step %s" % (number, cited, group["plain"])


def check_cases(specification, name, text):
    for number, line in enumerate(text.splitlines(), 1):
        for section in re.findall(r'"section": "([^"]*)"', line):
            if section in specification.own_pages:
                continue
            cited = "appendix " + section.removeprefix("Appendix ") if section[:1].isalpha() else "§" + section
            for _, complaint in check_text(specification, name, cited) if section else ():
                yield "%s:%d" % (name, number), complaint
            if not CITATION.search(cited):
                yield "%s:%d" % (name, number), "%r is no section of %s" % (section, DEFAULT)


def check(root, files, text_of):
    """All problems as pairs of a place and a text."""
    specification = Specification(root)
    problems, count = [], 0
    for name in files:
        if name.startswith(FOLDER + "/") or name.startswith("tests/tidy/"):
            continue
        if name.startswith("tests/conformance/cases/"):
            problems += check_cases(specification, name, text_of(name))
        elif name.endswith(SUFFIXES):
            text = text_of(name)
            count += sum(1 for _ in CITATION.finditer(text))
            problems += check_text(specification, name, text)
    print("tests/spec: %d citations" % count)
    return problems

