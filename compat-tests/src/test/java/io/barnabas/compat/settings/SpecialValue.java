package io.barnabas.compat.settings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.config.ConfigDefinition;
import io.barnabas.broker.config.ConfigTable;

/**
 * A cell of {@code special-values.txt}.
 *
 * @param text null if the key has no such value
 */
record SpecialValue(String scope, ConfigDefinition key, String column, String text, String meaning) {
    static final List<String> COLUMNS = List.of("-1", "0", "empty", "largest");

    static List<SpecialValue> all() {
        var all = new ArrayList<SpecialValue>();
        try (var in = SpecialValue.class.getResourceAsStream("/special-values.txt")) {
            for (var line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", 0)) {
                var cells = line.split(" +", 0);
                for (int i = 0; i < COLUMNS.size() && !line.startsWith("#"); i++) {
                    var key = table(cells[0]).get(cells[1]);
                    all.add(new SpecialValue(cells[0], key, COLUMNS.get(i), text(key, COLUMNS.get(i)), cells[2 + i]));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return all;
    }

    private static ConfigTable table(String scope) {
        return switch (scope) {
            case "broker" -> ConfigTable.BROKER;
            case "broker-dynamic" -> ConfigTable.BROKER_DYNAMIC_ONLY;
            case "topic" -> ConfigTable.TOPIC;
            case "group" -> ConfigTable.GROUP;
            default -> throw new IllegalArgumentException(scope);
        };
    }

    private static String text(ConfigDefinition key, String column) {
        if (column.equals("empty")) {
            return "";
        }
        var largest = largest(key);
        return largest == null || column.equals("largest") ? largest : column;
    }

    private static String largest(ConfigDefinition key) {
        var range = key.constraintText().split(":", 0);
        if (range[0].equals("range") && range.length == 3) {
            return range[2];
        }
        return switch (key.type()) {
            case SHORT -> Short.toString(Short.MAX_VALUE);
            case INT -> range[0].equals("gzip") ? "9" : Integer.toString(Integer.MAX_VALUE);
            case LONG -> Long.toString(Long.MAX_VALUE);
            case DOUBLE -> Double.toString(Double.MAX_VALUE);
            default -> null;
        };
    }

    String name() {
        return key.name();
    }

    @Override
    public String toString() {
        return scope + " " + name() + "=" + text + ": " + meaning;
    }
}
