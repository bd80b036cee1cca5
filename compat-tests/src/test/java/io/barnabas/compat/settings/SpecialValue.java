package io.barnabas.compat.settings;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.config.ConfigDefinition;
import io.barnabas.broker.config.ConfigTable;

/**
 * One of the special values that {@code configs.tsv} gives a key.
 *
 * @param text null if the key has no such value
 */
record SpecialValue(String scope, ConfigDefinition key, String column, String text, String meaning) {
    static final List<String> COLUMNS = List.of("-1", "0", "empty", "largest");

    static List<SpecialValue> all() {
        var all = new ArrayList<SpecialValue>();
        for (var scope : List.of("broker", "broker-dynamic", "topic", "group")) {
            for (var key : table(scope).all()) {
                if (key.specialValues().isEmpty()) {
                    continue;
                }
                var meanings = key.specialValues().split(" ", 0);
                for (int i = 0; i < COLUMNS.size(); i++) {
                    all.add(new SpecialValue(scope, key, COLUMNS.get(i), text(key, COLUMNS.get(i)), meanings[i]));
                }
            }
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
