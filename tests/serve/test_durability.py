"""The server keeps its data through signals, crashes and mistaken folders."""
from runner.environment import is_long


def test_server_process(script):
    script("serve/durability/process.py")


def test_crash_recovery(script):
    script("serve/durability/kill9.py", *([] if is_long() else ["10"]))


def test_data_folders(script):
    script("serve/durability/folders.py")
