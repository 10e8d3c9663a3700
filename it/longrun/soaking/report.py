"""Collects the results of checks, so that no failure hides another result."""
import traceback

from harness.checks import Failure
from harness.console import say

from .threads import each


def outcome(name, function, *arguments):
    """Returns a row of the report: the name, whether the function has passed, and its text or its error."""
    try:
        return name, True, function(*arguments) or ""
    except Exception as e:
        say(f"WRONG: {name}: {e if isinstance(e, Failure) else traceback.format_exc()}")
        return name, False, str(e) if isinstance(e, Failure) else repr(e)


class Report:
    def __init__(self):
        self.rows = []

    def check(self, name, function, *arguments):
        self.rows.append(outcome(name, function, *arguments))

    def check_all(self, functions):
        """Runs the checks of a dictionary at the same time."""
        first = len(self.rows)
        each(lambda check: self.check(*check), functions.items())
        self.rows[first:] = sorted(self.rows[first:])

    def guard(self, name, function, *arguments):
        """Runs a step that gets a row only if it fails. Returns whether it has passed."""
        row = _, passed, _ = outcome(name, function, *arguments)
        if not passed:
            self.rows.append(row)
        return passed

    def passed(self):
        return all(passed for _, passed, _ in self.rows)

    def table(self):
        rows = [f"| {name} | {'ok' if ok else 'FAILED'} | {' '.join(text.split())} |" for name, ok, text in self.rows]
        return "\n".join(["| check | result | details |", "|---|---|---|", *rows])
