"""The results as SVG: one working set at the most connections, a bar for each row and server."""
from html import escape

from speed import rows, sets
from speed.report import shown

WIDTH, LEFT, LONGEST, TOP, BAR, GAP = 860, 210, 390, 72, 17, 11
COLOURS = {"before": "#aab2bd", "after": "#1f6feb", "url": "#1f6feb"}


def text(x, y, words, size=12, anchor="start"):
    return '<text x="%.0f" y="%d" font-size="%d" text-anchor="%s" fill="#1f2328">%s</text>' % (x, y, size, anchor, escape(words))


def box(x, y, width, height, colour):
    return '<rect x="%d" y="%d" width="%.1f" height="%d" fill="%s"/>' % (x, y, width, height, colour)


def bar(cell, y, fastest):
    length, label = max(1, LONGEST * cell["per_second"] / fastest), shown(cell["per_second"])
    if cell["cpu_us"]:
        label += " (%s µs, %s × floor)" % (shown(cell["cpu_us"]), shown(cell["ratio"]))
    return [box(LEFT, y, length, BAR - 2, COLOURS[cell["server"]]), text(LEFT + length + 6, y + 12, label)]


def heading(results, name, connections):
    trial = " (trial)" if results["shrink"] > 1 else ""
    parts = [text(20, 28, "Requests a second: %s; %d connections%s" % (sets.TITLES[name], connections, trial), 16),
             text(20, 50, "In brackets: the server's processor time for one request, and its ratio to GET /.")]
    if "before" in results["servers"]:
        for x, server in ((WIDTH - 170, "before"), (WIDTH - 90, "after")):
            parts += [box(x, 40, 12, 12, COLOURS[server]), text(x + 17, 50, server)]
    return parts


def svg(results):
    """Draws the set of 10,000 subjects, or the first set if that one was not measured."""
    first = max(results["rows"], key=lambda cell: (cell["set"] == "10k", cell["connections"]))
    place = first["set"], first["connections"]
    cells = [cell for cell in results["rows"] if (cell["set"], cell["connections"]) == place]
    parts, y, fastest = heading(results, *place), TOP, max(cell["per_second"] for cell in cells)
    for row in dict.fromkeys(cell["row"] for cell in cells):
        group = [cell for cell in cells if cell["row"] == row]
        parts.append(text(LEFT - 10, y + len(group) * BAR // 2 + 4, rows.TITLES[row], 13, "end"))
        for cell in group:
            parts += bar(cell, y, fastest)
            y += BAR
        y += GAP
    opening = '<svg xmlns="http://www.w3.org/2000/svg" width="{0}" height="{1}" viewBox="0 0 {0} {1}" font-family="sans-serif">'
    return "\n".join([opening.format(WIDTH, y), box(0, 0, WIDTH, y, "#ffffff"), *parts, "</svg>", ""])
