package io.barnabas.broker.tool.script;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.text.TerminalEscapes;

/** Columns as Kafka's scripts print them: each is as wide as its longest text, but has a minimum width. */
final class Columns {
    private final String[] titles;
    private final int[] widths;
    private final List<Object[]> rows = new ArrayList<>();

    /**
     * @param leastWidths the minimum widths of all columns; below 0 for a column that keeps this width even if a text
     *     is longer
     */
    Columns(String[] titles, int... leastWidths) {
        this.titles = titles;
        widths = leastWidths;
    }

    /** @param cells null for an empty cell */
    void row(Object... cells) {
        rows.add(cells);
        for (int i = 0; i < cells.length; i++) {
            cells[i] = cells[i] == null || cells[i].equals("") ? "-" : TerminalEscapes.name(cells[i].toString());
            widths[i] = widths[i] <= 0
                    ? widths[i]
                    : Math.max(widths[i], cells[i].toString().length());
        }
    }

    /** Prints the titles and the rows, each after a line break. */
    void print(PrintStream out) {
        print(titles, out);
        rows.forEach(row -> print(row, out));
    }

    private void print(Object[] cells, PrintStream out) {
        var line = new StringBuilder("\n");
        for (int i = 0; i < cells.length; i++) {
            line.append(i == 0 ? "" : " ").append(cells[i]);
            line.append(" "
                    .repeat(Math.max(
                            0, Math.abs(widths[i]) - cells[i].toString().length())));
        }
        out.print(line);
    }
}
