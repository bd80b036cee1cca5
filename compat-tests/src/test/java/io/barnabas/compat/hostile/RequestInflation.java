package io.barnabas.compat.hostile;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;

import io.barnabas.compat.differential.Connection;
import io.barnabas.compat.differential.SampleRequest;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;

/**
 * One way to make a small request large. It works from the schema, so it covers each list of each API.
 *
 * @param path the fields from the request to the list that grows; empty if only the names grow
 */
record RequestInflation(SampleRequest sample, List<Field> path, Kind kind) {
    private static final int LONG_NAME_CHARS = 30_000;
    private static final int MAX_EQUAL_KEYS = 1_500;

    enum Kind {
        /** The same entry again and again. The response may be much larger than the request. */
        REPEATED,
        /** Each entry has its own name or number. */
        DISTINCT,
        LONG_NAMES
    }

    static List<RequestInflation> of(SampleRequest sample) {
        var all = new ArrayList<>(List.of(new RequestInflation(sample, List.of(), Kind.LONG_NAMES)));
        var paths = new ArrayList<List<Field>>();
        findLists(sample.message(), List.of(), paths);
        for (var path : paths) {
            for (var kind : Kind.values()) {
                all.add(new RequestInflation(sample, path, kind));
            }
        }
        return all;
    }

    private static void findLists(Object message, List<Field> above, List<List<Field>> paths) {
        for (var field : MessageFields.of(message)) {
            var path = new ArrayList<>(above);
            path.add(field);
            var value = MessageFields.get(message, field);
            if (Collection.class.isAssignableFrom(field.getType())) {
                paths.add(path);
                value = value == null
                        ? null
                        : ((Collection<?>) value).stream().findFirst().orElse(null);
            }
            if (value instanceof Message) {
                findLists(value, path, paths);
            }
        }
    }

    /** The request with so many entries, or a thousandth of them if they have long names; null if its version lacks the list. */
    ByteBuffer frame(int entries) {
        var request = (ApiMessage) sample.message().duplicate();
        String clientId = "greedy";
        if (path.isEmpty()) {
            rename(request, 0);
            clientId = renamed(clientId, 0);
        } else {
            grow(request, kind == Kind.LONG_NAMES ? Math.max(1, entries / 1_000) : entries);
        }
        try {
            return Connection.frame(request, sample.version(), 0, clientId);
        } catch (UnsupportedVersionException notInThisVersion) {
            return null;
        }
    }

    @SuppressWarnings("unchecked")
    private void grow(Object request, int entries) {
        var owner = request;
        for (var field : path.subList(0, path.size() - 1)) {
            var value = MessageFields.get(owner, field);
            owner = value instanceof Collection<?> list ? list.iterator().next() : value;
        }
        var field = path.get(path.size() - 1);
        var old = (Collection<?>) MessageFields.get(owner, field);
        var first = old == null || old.isEmpty()
                ? example(entryType(field))
                : old.iterator().next();
        boolean isKeyed = field.getType() != List.class;
        // With less room, the last entry makes a keyed collection grow, which takes cubic time for equal keys.
        var list = (Collection<Object>) (isKeyed ? keyedList(field.getType(), 2 * entries) : new ArrayList<>());
        var keys = new HashSet<Integer>();
        // Kafka's keyed collections take quadratic time for equal keys.
        for (int i = 0; i < entries && i - keys.size() < MAX_EQUAL_KEYS; i++) {
            var copy = first instanceof Message message ? message.duplicate() : first;
            var entry = kind == Kind.REPEATED ? copy : varied(copy, i);
            keys.add(isKeyed ? entry.hashCode() : i);
            list.add(entry);
        }
        MessageFields.set(owner, field, list);
    }

    private static Class<?> entryType(Field list) {
        var type = list.getType() == List.class
                ? list.getGenericType()
                : list.getType().getGenericSuperclass();
        return (Class<?>) ((ParameterizedType) type).getActualTypeArguments()[0];
    }

    private static Object example(Class<?> type) {
        for (var example : List.<Object>of(GreedyNode.PREFIX + "x", 0, 0L, (short) 0, (byte) 0, new Uuid(1, 1))) {
            if (type.isInstance(example)) {
                return example;
            }
        }
        return create(type);
    }

    private static Object keyedList(Class<?> type, int capacity) {
        try {
            return type.getConstructor(int.class).newInstance(capacity);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object create(Class<?> type) {
        try {
            return type.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private Object varied(Object entry, int number) {
        if (entry instanceof String name) {
            return renamed(name, number);
        } else if (entry instanceof Integer) {
            return number;
        } else if (entry instanceof Message) {
            rename(entry, number);
            for (var field : MessageFields.of(entry)) {
                if (field.getType() == int.class && field.getName().matches("partition|partitionIndex|index")) {
                    MessageFields.set(entry, field, number);
                } else if (field.getType() == Uuid.class && !Uuid.ZERO_UUID.equals(MessageFields.get(entry, field))) {
                    MessageFields.set(entry, field, new Uuid(1, Integer.toUnsignedLong((number + 1) * 0x9e3779b9)));
                }
            }
        }
        return entry;
    }

    private void rename(Object message, int number) {
        for (var field : MessageFields.of(message)) {
            if (MessageFields.get(message, field) instanceof String name && !name.isEmpty()) {
                MessageFields.set(message, field, renamed(name, number));
            }
        }
    }

    /** Keeps the beginning, for which the user has permissions. */
    private String renamed(String name, int number) {
        // Consecutive numbers would give hash codes that crowd in a keyed collection.
        return name + "-" + Integer.toHexString(number * 0x9e3779b9)
                + (kind == Kind.LONG_NAMES ? "x".repeat(LONG_NAME_CHARS) : "");
    }

    @Override
    public String toString() {
        return sample.name() + ", " + kind + " "
                + path.stream().map(Field::getName).collect(Collectors.joining("."));
    }
}
