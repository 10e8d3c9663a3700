"""Checks conditions, at once or with a deadline."""
import time


class Failure(Exception):
    """A check or a command has failed. The message tells the user which one."""


def expect(condition, message):
    if not condition:
        raise Failure(message)


def until(what, condition, limit, pause=1, explain=lambda: ""):
    """Calls `condition` every `pause` seconds until its result is true, and returns that result.

    After `limit` seconds, it raises a Failure with `what` and the text that `explain` returns.
    """
    end = time.monotonic() + limit
    while not (result := condition()):
        if time.monotonic() >= end:
            explanation = " ".join(str(explain()).split())
            raise Failure(f"not within {limit} s: {what}" + (f"; {explanation}" if explanation else ""))
        time.sleep(pause)
    return result


def happens(what, limit, condition):
    """Returns whether a condition becomes true within `limit` seconds. If it does not, a line says so."""
    end = time.monotonic() + limit
    while time.monotonic() < end:
        if condition():
            return True
        time.sleep(0.25)
    print(f"  not {what} after {limit} s", flush=True)
    return False
