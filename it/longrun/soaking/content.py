"""Computes data from recipes. A recipe lists an item's writes, each as (seed, offset, length); None is no item."""
import functools
import random


def generate(seed, length):
    return random.Random(seed).randbytes(length)


def size(recipe):
    return max(offset + length for _, offset, length in recipe)


def build(recipe):
    return None if recipe is None else apply_writes(tuple(map(tuple, recipe)))


@functools.lru_cache(maxsize=32)  # Most items are the same in all snapshots.
def apply_writes(recipe):
    data = bytearray(size(recipe))
    for seed, offset, length in recipe:
        data[offset : offset + length] = generate(seed, length)
    return data


def difference(found, wanted):
    """Describes how two contents differ, or returns None."""
    if found == wanted:
        return None
    text = "should be {} and is {}".format(*("absent" if d is None else f"{len(d)} bytes" for d in (wanted, found)))
    wrong = [offset for offset, (a, b) in enumerate(zip(found or b"", wanted or b"")) if a != b]
    return text + (f", with {len(wrong)} wrong bytes from offset {wrong[0]} to {wrong[-1]}" if wrong else "")
