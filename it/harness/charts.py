"""Draws the small SVG charts of the documents."""

import html
import math

COLOURS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000000", "#999999"]
WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM = 720, 300, 50, 550, 45, 260
NAMES_WIDTH, ROW = 260, 20


def text(x, y, words, anchor="start", colour="#222"):
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{colour}">{html.escape(str(words))}</text>'


def ticks(most):
    """Returns round numbers from 0 up to at least `most`."""
    unit = 10 ** math.floor(math.log10(most / 5))
    step = next(factor * unit for factor in (1, 2, 5, 10) if factor * unit * 6 >= most)
    return [i * step for i in range(math.ceil(most / step) + 1)]


def lines(file, title, x_unit, y_unit, series):
    """Writes a chart with a line for each name of `series`, whose values are lists of (x, y)."""
    xs, ys = (ticks(max((point[axis] for points in series.values() for point in points), default=1)) for axis in (0, 1))

    def at(x, y):
        return LEFT + x / xs[-1] * (RIGHT - LEFT), BOTTOM - y / ys[-1] * (BOTTOM - TOP)

    parts = [text(LEFT, 20, f"{title}, in {y_unit}"), text((LEFT + RIGHT) / 2, HEIGHT - 6, x_unit, "middle")]
    parts += [text(at(x, 0)[0], BOTTOM + 16, f"{x:g}", "middle") for x in xs]
    for y in ys:
        level = at(0, y)[1]
        parts += [f'<path d="M{LEFT} {level:.0f}H{RIGHT}" stroke="#ddd"/>', text(LEFT - 6, level + 4, f"{y:g}", "end")]
    for row, (name, points) in enumerate(sorted(series.items(), key=lambda item: -item[1][-1][1])):
        colour = COLOURS[row % len(COLOURS)]
        path = " ".join("{:.0f},{:.0f}".format(*at(*point)) for point in points[:: 1 + len(points) // 250])
        parts += [
            f'<polyline points="{path}" fill="none" stroke="{colour}"/>',
            text(RIGHT + 12, TOP + 4 + 16 * row, name, colour=colour),
        ]
    write(file, HEIGHT, parts)


def ratios(file, title, names, panels):
    """Writes a chart with a row of bars for each name, and a line at 1. `panels` has the values for each caption."""
    bottom = TOP + 10 + ROW * len(names)
    parts = [text(10, 20, title)]
    parts += [text(NAMES_WIDTH - 8, TOP + 22 + ROW * row, name, "end") for row, name in enumerate(names)]
    width = (WIDTH - NAMES_WIDTH) // len(panels)
    for column, (caption, values) in enumerate(panels.items()):
        left, unit = NAMES_WIDTH + column * width, (width - 50) / max(1, *values)
        parts.append(text(left, TOP, caption))
        for row, value in enumerate(values):
            top = TOP + 11 + ROW * row
            parts.append(
                f'<rect x="{left}" y="{top}" width="{value * unit:.0f}" height="14" fill="{COLOURS[column]}"/>'
            )
            parts.append(text(left + max(value, 1) * unit + 5, top + 11, f"{value:g}"))
        parts.append(f'<path d="M{left + unit:.0f} {TOP + 6}V{bottom}" stroke="#222"/>')
    write(file, bottom + 8, parts)


def write(file, height, parts):
    with open(file, "w") as f:
        f.write(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}"')
        f.write(' font-family="sans-serif" font-size="12">\n')
        f.write("\n".join([f'<rect width="{WIDTH}" height="{height}" fill="#fff"/>', *parts, "</svg>\n"]))
