package io.barnabas.broker.tool.script;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The text that Kafka's own deserializers make of bytes. Unsuitable bytes cause an IllegalArgumentException. */
final class TextDeserializers {
    private static final String PACKAGE = "org.apache.kafka.common.serialization.";
    private static final Map<String, Integer> SIZES =
            Map.of("Short", 2, "Integer", 4, "Float", 4, "Long", 8, "Double", 8, "UUID", 36);

    private final ScriptCall call;
    private final Map<String, String> properties;
    private final String property;
    /** Kafka configures a deserializer of headers like one of values. */
    private final String side;

    private TextDeserializers(ScriptCall call, Map<String, String> properties, String property) {
        this.call = call;
        this.properties = properties;
        this.property = property;
        side = property.startsWith("key") ? "key" : "value";
    }

    /**
     * Returns the deserializer that a property of the formatter names. Without one, the bytes stay as they are.
     *
     * @throws UnsupportedOperationException for a class that is not Kafka's own
     */
    static UnaryOperator<ByteBuffer> of(ScriptCall call, Map<String, String> properties, String property) {
        String name = properties.getOrDefault(property, "").trim();
        if (name.isEmpty() || name.equals(PACKAGE + "ByteArrayDeserializer")) {
            return bytes -> bytes;
        }
        var deserializers = new TextDeserializers(call, properties, property);
        var reader = deserializers.reader(deserializers.type(name, "", "Deserializer"), name);
        return bytes -> ByteBuffer.wrap(reader.apply(bytes.slice()).toString().getBytes(UTF_8));
    }

    private String type(String name, String prefix, String suffix) {
        if (!name.startsWith(PACKAGE + prefix) || !name.endsWith(suffix)) {
            throw call.unsupported("the class \"" + name + "\"");
        }
        return name.substring(PACKAGE.length() + prefix.length(), name.length() - suffix.length());
    }

    private Function<ByteBuffer, Object> reader(String type, String name) {
        return switch (type) {
            case "String" -> charset()::decode;
            case "UUID" -> reader("String", name).andThen(text -> UUID.fromString(text.toString()));
            case "Short" -> bytes -> sized(bytes, Short.BYTES).getShort();
            case "Integer" -> bytes -> sized(bytes, Integer.BYTES).getInt();
            case "Long" -> bytes -> sized(bytes, Long.BYTES).getLong();
            case "Float" -> bytes -> sized(bytes, Float.BYTES).getFloat();
            case "Double" -> bytes -> sized(bytes, Double.BYTES).getDouble();
            case "Boolean" -> TextDeserializers::truth;
            case "Bytes" -> TextDeserializers::escaped;
            case "ByteBuffer" -> bytes -> bytes;
            case "Void" ->
                bytes -> {
                    throw new IllegalArgumentException("VoidDeserializer only accepts null.");
                };
            case "List" -> listReader();
            default -> throw call.unsupported("the class \"" + name + "\"");
        };
    }

    private Charset charset() {
        String name = properties.getOrDefault(
                property + "." + side + ".deserializer.encoding",
                properties.getOrDefault(property + ".deserializer.encoding", "UTF-8"));
        try {
            return Charset.forName(name.trim());
        } catch (IllegalArgumentException e) {
            throw new UsageException("There is no encoding " + name + ".");
        }
    }

    private static ByteBuffer sized(ByteBuffer bytes, int size) {
        if (bytes.remaining() != size) {
            throw new IllegalArgumentException(
                    "The deserializer needs " + size + " bytes, not " + bytes.remaining() + ".");
        }
        return bytes;
    }

    private static boolean truth(ByteBuffer bytes) {
        byte value = sized(bytes, 1).get();
        if (value != 0 && value != 1) {
            throw new IllegalArgumentException("The byte " + value + " is no boolean.");
        }
        return value == 1;
    }

    private static CharSequence escaped(ByteBuffer bytes) {
        var text = new StringBuilder();
        while (bytes.hasRemaining()) {
            byte next = bytes.get();
            if (next >= ' ' && next <= '~' && next != '\\') {
                text.append((char) next);
            } else {
                text.append("\\x").append(HexFormat.of().withUpperCase().toHexDigits(next));
            }
        }
        return text;
    }

    private Function<ByteBuffer, Object> listReader() {
        String key = property + ".default.list." + side + ".serde.inner";
        if (!properties.containsKey(key)) {
            throw new UsageException("ListDeserializer needs the formatter property " + key + ".");
        }
        String name = properties.get(key).trim();
        String type = type(name, "Serdes$", "Serde");
        var inner = reader(type.equals("List") ? "" : type, name);
        return bytes -> {
            try {
                return list(bytes, inner, SIZES.getOrDefault(type, 0));
            } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
                throw new IllegalArgumentException("The bytes are no list.", e);
            }
        };
    }

    /** Entries of one size follow a list of the places that are null. Other entries each have a size, -1 for null. */
    private static List<Object> list(ByteBuffer bytes, Function<ByteBuffer, Object> inner, int entryBytes) {
        byte layout = bytes.get();
        if (layout != 1 && (layout != 0 || entryBytes == 0)) {
            throw new IllegalArgumentException("The bytes are no list of this type.");
        }
        Set<Integer> nulls = new HashSet<>();
        for (int left = layout == 0 ? bytes.getInt() : 0; left > 0; left--) {
            nulls.add(bytes.getInt());
        }
        List<Object> entries = new ArrayList<>();
        for (int count = bytes.getInt(); entries.size() < count; ) {
            int size = layout == 0 ? entryBytes : bytes.getInt();
            if (size == -1 || nulls.contains(entries.size())) {
                entries.add(null);
            } else {
                entries.add(inner.apply(bytes.slice(bytes.position(), size)));
                bytes.position(bytes.position() + size);
            }
        }
        return entries;
    }
}
