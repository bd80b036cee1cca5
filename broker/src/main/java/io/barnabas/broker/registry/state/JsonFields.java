package io.barnabas.broker.registry.state;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.barnabas.broker.text.Json;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An immutable JSON object, which keeps the fields that we do not know. A field with the value null counts as missing.
 * The accessors throw {@link RegistryError#BAD_REQUEST} for a value of another type.
 */
public record JsonFields(Map<String, Object> values) {
    public static final JsonFields EMPTY = new JsonFields(Map.of());

    private static final int BYTES_OF_VALUE = 64;
    private static final JsonFactory STORED = factory(200, -1);
    private static final JsonFactory REQUESTS = factory(100, 20_000);

    private static JsonFactory factory(int mostLevels, long mostTokens) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(mostLevels)
                        .maxTokenCount(mostTokens)
                        .build())
                .build();
    }

    public static JsonFields parse(String json) {
        return read(STORED, json);
    }

    /** Limits the number of values, because each takes far more heap than its text. */
    public static JsonFields parseRequest(String json) {
        return read(REQUESTS, json);
    }

    private static JsonFields read(JsonFactory factory, String json) {
        try (var parser = factory.createParser(json)) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                var fields = new JsonFields(readObject(parser));
                if (parser.nextToken() == null) {
                    return fields;
                }
            }
            throw RegistryError.BAD_REQUEST.exception("The body must be one JSON object.");
        } catch (JsonProcessingException e) {
            throw RegistryError.BAD_REQUEST.exception("The body cannot be read as JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Object> readObject(JsonParser parser) throws IOException {
        var fields = new LinkedHashMap<String, Object>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            var name = wellFormed(parser.currentName());
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                fields.put(name, readValue(parser));
            }
        }
        return Collections.unmodifiableMap(fields);
    }

    private static Object readValue(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> readObject(parser);
            case START_ARRAY -> {
                var items = new ArrayList<Object>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    items.add(readValue(parser));
                }
                yield Collections.unmodifiableList(items);
            }
            case VALUE_NUMBER_INT -> parser.getNumberValue();
            case VALUE_NUMBER_FLOAT -> new Json.Verbatim(parser.getText());
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> wellFormed(parser.getText());
        };
    }

    /** An escape can name half of a surrogate pair, which UTF-8 cannot store. It must not change after a decision. */
    private static String wellFormed(String text) {
        return new String(text.getBytes(UTF_8), UTF_8);
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** Numbers and booleans count as their text. */
    public String text(String name, String fallback) {
        return has(name) ? asText(name, values.get(name)) : fallback;
    }

    public String text(String name) {
        return asText(name, values.get(name));
    }

    public int integer(String name, int fallback) {
        return has(name) ? integer(name) : fallback;
    }

    public int integer(String name) {
        try {
            return Integer.parseInt(text(name, ""));
        } catch (NumberFormatException e) {
            throw wrongType(name, "a whole number of 32 bits");
        }
    }

    public boolean flag(String name) {
        return switch (text(name, "false")) {
            case "true" -> true;
            case "false" -> false;
            default -> throw wrongType(name, "true or false");
        };
    }

    /** Null if it is missing. */
    public JsonFields object(String name) {
        return has(name) ? asObject(name, values.get(name)) : null;
    }

    public JsonFields objectOrEmpty(String name) {
        return has(name) ? object(name) : EMPTY;
    }

    public List<JsonFields> objects(String name) {
        return items(name).stream().map(item -> asObject(name, item)).toList();
    }

    public List<String> sortedTexts(String name) {
        return items(name).stream()
                .map(item -> asText(name, item))
                .distinct()
                .sorted()
                .toList();
    }

    public List<String> sortedNames() {
        return values.keySet().stream().sorted().toList();
    }

    private List<?> items(String name) {
        if (values.getOrDefault(name, List.of()) instanceof List<?> items) {
            return items;
        }
        throw wrongType(name, "an array");
    }

    private static String asText(String name, Object value) {
        if (value == null || value instanceof Map || value instanceof List) {
            throw wrongType(name, "a string");
        }
        return value instanceof Json.Verbatim number ? number.json() : value.toString();
    }

    @SuppressWarnings("unchecked")
    private static JsonFields asObject(String name, Object value) {
        if (value instanceof Map) {
            return new JsonFields((Map<String, Object>) value);
        }
        throw wrongType(name, "an object");
    }

    private static RegistryException wrongType(String name, String type) {
        return RegistryError.BAD_REQUEST.exception("The field '" + name + "' needs " + type + ".");
    }

    /** Null and an empty list remove the field. */
    public JsonFields with(String name, Object value) {
        if (value == null || (value instanceof List<?> items && items.isEmpty())) {
            return has(name) ? without(Set.of(name)) : this;
        }
        return withAll(new JsonFields(Map.of(name, plain(value))));
    }

    public JsonFields withAll(JsonFields above) {
        var merged = new LinkedHashMap<>(values);
        merged.putAll(above.values);
        return new JsonFields(Collections.unmodifiableMap(merged));
    }

    public JsonFields without(Set<String> names) {
        var rest = new LinkedHashMap<>(values);
        rest.keySet().removeAll(names);
        return rest.isEmpty() ? EMPTY : new JsonFields(Collections.unmodifiableMap(rest));
    }

    private static Object plain(Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(JsonFields::plain).toList();
        }
        return value instanceof JsonFields fields ? fields.values : value;
    }

    /** An estimate from above. */
    public long heapBytes() {
        return heapBytesOf(values);
    }

    private static long heapBytesOf(Object value) {
        if (value instanceof Map<?, ?> fields) {
            return heapBytesOf(fields.keySet()) + heapBytesOf(fields.values());
        }
        if (value instanceof Collection<?> items) {
            return BYTES_OF_VALUE
                    + items.stream().mapToLong(JsonFields::heapBytesOf).sum();
        }
        var text = String.valueOf(value);
        return BYTES_OF_VALUE + text.length() * (text.chars().allMatch(c -> c < 256) ? 1L : 2L);
    }

    /** Writes an object, a list or a single value. */
    public static String print(Object value) {
        var json = new StringBuilder();
        Json.write(plain(value), json);
        return json.toString();
    }

    @Override
    public String toString() {
        return print(this);
    }
}
