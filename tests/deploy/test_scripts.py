"""infra/restore.py restores a stack's table."""


def test_restore_drill(script):
    script("deploy/restore_drill.py")
