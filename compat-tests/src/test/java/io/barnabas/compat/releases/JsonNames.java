package io.barnabas.compat.releases;

import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;

/** Finds the paths of all fields in a JSON value. */
final class JsonNames {
    private JsonNames() {}

    static void add(String path, JsonNode value, Set<String> names) {
        if (value.isArray()) {
            value.forEach(element -> add(path + "[]", element, names));
        }
        for (var field : value.properties()) {
            names.add(path + "." + field.getKey());
            add(path + "." + field.getKey(), field.getValue(), names);
        }
    }
}
