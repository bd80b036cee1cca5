package io.barnabas.broker.text;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** A table that is printed as text for people, or as JSON for programs. */
public final class Table {
    private static final String GAP = "   ";

    private final String[] columns;
    private final List<Object[]> rows = new ArrayList<>();

    /** @param columns names as in JSON, such as "endOffset" */
    public Table(String... columns) {
        this.columns = columns;
    }

    /** @param cells null for an empty cell */
    public Table row(Object... cells) {
        rows.add(cells);
        return this;
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Each row as a map from column to value. */
    public List<Map<String, Object>> maps() {
        List<Map<String, Object>> maps = new ArrayList<>();
        for (var row : rows) {
            Map<String, Object> map = new LinkedHashMap<>();
            for (int i = 0; i < columns.length; i++) {
                map.put(columns[i], row[i]);
            }
            maps.add(map);
        }
        return maps;
    }

    /** Returns the columns under their names. Numbers are aligned to the right. */
    public List<String> lines() {
        int[] widths = new int[columns.length];
        boolean[] numeric = new boolean[columns.length];
        for (int i = 0; i < columns.length; i++) {
            int column = i;
            widths[i] = Math.max(
                    title(columns[i]).length(),
                    rows.stream()
                            .mapToInt(row -> text(row[column]).length())
                            .max()
                            .orElse(0));
            numeric[i] = !rows.isEmpty()
                    && rows.stream()
                            .allMatch(row -> row[column] == null
                                    || row[column] instanceof Number
                                    || row[column] instanceof Size);
        }
        var lines = new ArrayList<String>(rows.size() + 1);
        lines.add(line(columns, widths, numeric, true));
        rows.forEach(row -> lines.add(line(row, widths, numeric, false)));
        return lines;
    }

    private static String line(Object[] cells, int[] widths, boolean[] numeric, boolean titles) {
        var line = new StringBuilder();
        for (int i = 0; i < cells.length; i++) {
            String text = titles ? title((String) cells[i]) : text(cells[i]);
            String padding = " ".repeat(widths[i] - text.length());
            line.append(i == 0 ? "" : GAP).append(numeric[i] ? padding + text : text + padding);
        }
        return line.toString().stripTrailing();
    }

    /** "endOffset" becomes "END OFFSET". */
    private static String title(String column) {
        return column.replaceAll("([A-Z])", " $1").toUpperCase(Locale.ROOT);
    }

    /**
     * Replaces control characters by question marks. Names come from clients, and could otherwise control the terminal.
     */
    public static String visible(String text) {
        return text.codePoints()
                .map(c -> Character.isISOControl(c) || Character.getType(c) == Character.FORMAT ? '?' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static String text(Object cell) {
        if (cell instanceof List<?> list) {
            return visible(list.stream().map(String::valueOf).collect(Collectors.joining(",")));
        }
        return cell == null ? "-" : visible(cell.toString());
    }
}
