"""The check of links finds each kind of dead link, and accepts the live ones."""

import unittest

import links

PAGE = "# Top\n\n## From 0.1.0\n\n## The `serve` command\n\n## Twice\n\n## Twice\n\n```\n# Comment\n```\n"


def problems(name, text):
    files = {"docs/a/page.md": PAGE, "docs/a/picture.png": None, name: text}
    return links.check(files, files.get)


class Links(unittest.TestCase):
    def test_live_links_pass(self):
        for text in [
            "[x](../a/page.md)", "![x](../a/picture.png)", "[x](../a)", "[x](../a/page.md#from-010)", "[x](../a/page.md#twice-1)",
            "[x](../a/page.md#the-serve-command)", "# Here\n[x](#here)", "[x](https://example.com/docs/none.md)", "`[x](none.md)`",
            "```\n[x](none.md)\n```", "[x]: ../a/page.md",
        ]:
            with self.subTest(text):
                self.assertEqual(problems("docs/b/other.md", text), [])

    def test_dead_links_fail(self):
        for text in [
            "[x](page.md)", "![x](../a/none.png)", "[x](../a/PAGE.md)", "[x](../a/page.md#none)", "[x](../a/page.md#comment)",
            "[x](../a/page.md#twice-2)", "[x](#top)", "[two\nlines](none.md)", "[x]: none.md", "[`x`](none.md)", "See `docs/none.md`.",
        ]:
            with self.subTest(text):
                self.assertEqual(len(problems("docs/b/other.md", text)), 1)

    def test_live_paths_in_code_pass(self):
        for text in [
            "see docs/a/page.md.", "docs/a/page.md#top", '`docs/a/page.md`, "From 0.1.0"', 'docs/a/page.md, "From\n/// 0.1.0"', "docs/a/",
            "tests/docs/none.py", "https://example.com/docs/none", "docs/a/pa*.md", "docs/a/{name}.md", '("docs/a/page.md", "other")',
        ]:
            with self.subTest(text):
                self.assertEqual(problems("main.rs", text), [])

    def test_dead_paths_in_code_fail(self):
        for text in [
            "see docs/PAGE.md.", "docs/a/page.md#none", '`docs/a/page.md`, "None"', 'docs/a/page.md,\n//! "None"', "docs/b/",
            'include_str!("../../docs/none.md")',
        ]:
            with self.subTest(text):
                self.assertEqual(len(problems("main.rs", text)), 1)

    def test_a_problem_names_its_line(self):
        self.assertEqual(problems("README.md", "```\ncode\n```\n[x](none.md)"), [("README.md:4", "none.md does not exist")])

    def test_a_page_must_be_reachable_from_the_readme(self):
        files = {"README.md": "[x](docs/a.md)", "docs/a.md": "[x](b.md#top)", "docs/b.md": "", "docs/lost.md": "[x](lost.md)"}
        self.assertEqual([name for name, _ in links.unlisted(files, files.get)], ["docs/lost.md"])


if __name__ == "__main__":
    unittest.main()
