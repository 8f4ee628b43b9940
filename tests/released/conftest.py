"""The fixtures of the last release."""
from released.last import checkout, released_program  # noqa: F401
