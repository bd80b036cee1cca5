package io.barnabas.broker.config;

import java.util.List;

/**
 * The definition of one config key.
 *
 * @param defaultText null if there is no default value
 * @param required whether the key must be set, because it has no default
 * @param internal whether DescribeConfigs lists the key only if it is set
 * @param own whether this is a key of Barnabas that Kafka does not have
 * @param specialValues what -1, 0, the empty text and the largest value do, in the words of {@code configs.tsv}
 * @param subject under which the manual lists a key without effect; empty for the others
 */
public record ConfigDefinition(
        String name,
        ConfigType type,
        String defaultText,
        boolean required,
        Importance importance,
        String constraintText,
        UpdateMode updateMode,
        boolean internal,
        boolean own,
        KeyEffect effect,
        String specialValues,
        String subject) {

    public boolean sensitive() {
        return type == ConfigType.PASSWORD;
    }

    public boolean dynamic() {
        return updateMode != UpdateMode.READ_ONLY;
    }

    /**
     * Parses a value. An item that a list names twice counts once.
     *
     * @throws ConfigException if the text has the wrong type or violates the constraint
     */
    public Object parse(String text) {
        var value = text == null ? null : type.parse(name, text);
        if (value instanceof List<?> list && constraintText.startsWith("list")) {
            value = list.stream().distinct().toList();
        }
        if (value != null || !constraintText.startsWith("list")) {
            Constraint.parse(constraintText).check(name, value);
        }
        return value;
    }

    /** @throws ConfigException if the text has the wrong type or violates the constraint */
    boolean differsFromDefault(String text) {
        return !parse(text).equals(defaultText == null ? null : parse(defaultText));
    }

    /** Whether a list names an item twice, which {@link #parse} counts once. */
    boolean namesAnyTwice(String text) {
        return constraintText.startsWith("list")
                && type.parse(name, text) instanceof List<?> items
                && items.stream().distinct().count() < items.size();
    }

    /** Parses a row of the table, without its scope column. */
    static ConfigDefinition of(String row) {
        var cells = row.split("\t", -1);
        var none = cells[2].equals("\\-");
        return new ConfigDefinition(
                cells[0],
                ConfigType.valueOf(cells[1]),
                none || cells[2].equals("\\N") ? null : cells[2],
                none,
                Importance.valueOf(cells[3]),
                cells[4],
                switch (cells[5]) {
                    case "per-broker" -> UpdateMode.PER_BROKER;
                    case "cluster-wide" -> UpdateMode.CLUSTER_WIDE;
                    default -> UpdateMode.READ_ONLY;
                },
                cells[6].equals("internal"),
                cells[6].equals("own"),
                KeyEffect.valueOf(cells[7]),
                cells.length > 8 ? cells[8] : "",
                cells.length > 9 ? cells[9] : "");
    }
}
