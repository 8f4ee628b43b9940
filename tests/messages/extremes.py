"""Values at the edges of each type, and how much the property tests try."""
import math
import os
import random
import struct
from collections.abc import Sequence
from typing import TypeVar

T = TypeVar("T")
LONG = os.environ.get("REGISTRAR_LONG") == "1"
SEEDS = range(400 if LONG else 25)
VALUES = 60 if LONG else 15
TEXTS = ["", "a", "größer 😀", "\0\n\"\\/\x1b\x7f\x9b\u2028\ufffd\U0010ffff", "NaN", "12.50", "x" * 200]
DOUBLES = [0.0, -0.0, 0.1, 19.99, 5e-324, 2.2250738585072014e-308, 1.7976931348623157e308, 1e23, 2.0**53 + 2, math.inf, -math.inf, math.nan]
FLOATS = [0.0, -0.0, 0.1, 19.99, 1e-45, 1.17549435e-38, 3.4028234e38, 16777216.0, math.inf, -math.inf, math.nan]


def sample(cases: Sequence[T], step: int) -> Sequence[T]:
    return cases if LONG else cases[::step]


def integer(rng: random.Random, bits: int, is_signed: bool = True) -> int:
    least, most = (-(1 << bits - 1), (1 << bits - 1) - 1) if is_signed else (0, (1 << bits) - 1)
    return rng.choice([least, most, 0, 1, max(least, -1), min(most, 2**53 + 1), rng.randint(least, most) >> rng.randrange(bits)])


def floating(rng: random.Random, code: str) -> float:
    """A float for the code `f`, or a double for `d`."""
    edge = struct.pack(code, rng.choice(FLOATS if code == "f" else DOUBLES))
    number: float = struct.unpack(code, rng.choice([edge, rng.randbytes(len(edge))]))[0]
    return math.nan if math.isnan(number) else number


def binary(rng: random.Random) -> bytes:
    return rng.choice([b"", b"\n\0\0", bytes(range(256)), rng.randbytes(5)])
