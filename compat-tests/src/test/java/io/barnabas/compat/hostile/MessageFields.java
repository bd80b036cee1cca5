package io.barnabas.compat.hostile;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

import org.apache.kafka.common.protocol.Message;

/** Reads and writes the fields of any of Kafka's generated messages. */
final class MessageFields {
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            // The private fields are links and unknown tags, which are no part of the schema.
            var fields = Stream.of(type.getDeclaredFields())
                    .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) == 0)
                    .toList();
            fields.forEach(field -> field.setAccessible(true));
            return fields;
        }
    };

    private MessageFields() {}

    static List<Field> of(Object message) {
        return FIELDS.get(message.getClass());
    }

    static Object get(Object message, Field field) {
        try {
            return field.get(message);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    static void set(Object message, Field field, Object value) {
        try {
            field.set(message, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The first error code anywhere in a response; 0 if there is none. */
    static short firstError(Object value) {
        if (value instanceof Collection<?> entries) {
            for (var entry : entries) {
                short error = firstError(entry);
                if (error != 0) {
                    return error;
                }
            }
        } else if (value instanceof Message) {
            for (var field : of(value)) {
                var part = get(value, field);
                boolean isCode = part instanceof Short && field.getName().matches("errorCode|partitionErrorCode");
                short error = isCode ? (Short) part : firstError(part);
                if (error != 0) {
                    return error;
                }
            }
        }
        return 0;
    }
}
