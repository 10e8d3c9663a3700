"""Summarizes measurements, and prints the Markdown tables that it/bench/all puts into the documents."""

import statistics


def medians(rounds):
    """Returns the median of each figure, given a list of the figures for each round."""
    return [statistics.median(figure) for figure in zip(*rounds)]


def percentile(ascending, share):
    """Returns the value below which a share (0 to 1) of the sorted values lie."""
    return ascending[min(len(ascending) - 1, int(len(ascending) * share))]


def number(value):
    """Returns a value with three significant digits, or with all that precede the point."""
    return f"{value:,.{0 if value >= 100 else 1 if value >= 10 else 2}f}"


def marked(ours, theirs, is_worse):
    """Returns the cells for a figure of Spirula and that of a peer. Spirula's is bold if it is worse."""
    text = number(ours)
    return [f"**{text}**" if is_worse and text != number(theirs) else text, float(theirs)]


def columns(*names):
    """Returns the headings for the cells of `versus`."""
    return [heading for name in names for heading in (name, "Ceph", "ratio")]


def versus(ours, theirs):
    """Returns three cells for each figure of the two lists: Spirula's, Ceph's, and their ratio."""
    return [cell for a, b in zip(ours, theirs, strict=True) for cell in (a, b, a / b)]


def show(head, rows):
    print(f"\n| {' | '.join(head)} |\n|---{'|--:' * (len(head) - 1)}|")
    for row in rows:
        print(f"| {' | '.join(number(cell) if isinstance(cell, float) else str(cell) for cell in row)} |")
    print(flush=True)
