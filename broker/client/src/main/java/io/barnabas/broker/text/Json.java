package io.barnabas.broker.text;

import java.util.Iterator;
import java.util.Map;

/** Writes values as JSON. */
public final class Json {
    private Json() {}

    /** @param value null, a number, a boolean, or a Map or Iterable of values; everything else is written as a string */
    public static void write(Object value, StringBuilder to) {
        if (value instanceof Size size) {
            to.append(size.bytes());
        } else if (value == null || value instanceof Number || value instanceof Boolean) {
            to.append(value);
        } else if (value instanceof Map<?, ?> map) {
            char before = '{';
            for (var entry : map.entrySet()) {
                to.append(before);
                string(String.valueOf(entry.getKey()), to);
                to.append(':');
                write(entry.getValue(), to);
                before = ',';
            }
            to.append(before == '{' ? "{}" : "}");
        } else if (value instanceof Iterable<?> all) {
            to.append('[');
            for (Iterator<?> each = all.iterator(); each.hasNext(); ) {
                write(each.next(), to);
                to.append(each.hasNext() ? "," : "");
            }
            to.append(']');
        } else {
            string(value.toString(), to);
        }
    }

    private static void string(String text, StringBuilder to) {
        to.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> to.append('\\').append(c);
                case '\n' -> to.append("\\n");
                case '\r' -> to.append("\\r");
                case '\t' -> to.append("\\t");
                default -> {
                    if (c < ' ') {
                        to.append("\\u00")
                                .append(Character.forDigit(c >> 4, 16))
                                .append(Character.forDigit(c & 15, 16));
                    } else {
                        to.append(c);
                    }
                }
            }
        }
        to.append('"');
    }
}
