"""The limit on the size of a Rust file ignores blank lines."""

import unittest
from unittest import mock

import tidy


def problems(filled_lines):
    with mock.patch.object(tidy, "problems", []):
        tidy.check_rust("a.rs", "//! A module.\n" + "\n    \nfn a() {}\n" * (filled_lines - 1))
        return tidy.problems


class FileSize(unittest.TestCase):
    def test_blank_lines_do_not_count(self):
        self.assertEqual(problems(500), [])

    def test_one_more_line_of_code_is_too_much(self):
        self.assertEqual(problems(501), ["a.rs: 501 lines that are not blank, more than 500"])
