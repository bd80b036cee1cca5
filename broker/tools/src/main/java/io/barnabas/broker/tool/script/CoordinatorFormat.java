package io.barnabas.broker.tool.script;

import java.io.PrintStream;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

import io.barnabas.broker.text.Json;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.coordinator.GroupMetadataKey;
import io.barnabas.protocol.coordinator.GroupMetadataValue;
import io.barnabas.protocol.coordinator.LegacyOffsetCommitKey;
import io.barnabas.protocol.coordinator.LegacyOffsetCommitValue;
import io.barnabas.protocol.coordinator.OffsetCommitKey;
import io.barnabas.protocol.coordinator.OffsetCommitValue;
import io.barnabas.protocol.coordinator.ShareGroupCurrentMemberAssignmentKey;
import io.barnabas.protocol.coordinator.ShareGroupCurrentMemberAssignmentValue;
import io.barnabas.protocol.coordinator.ShareGroupMemberMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupMemberMetadataValue;
import io.barnabas.protocol.coordinator.ShareGroupMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupMetadataValue;
import io.barnabas.protocol.coordinator.ShareGroupStatePartitionMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupStatePartitionMetadataValue;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMemberKey;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMemberValue;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMetadataKey;
import io.barnabas.protocol.coordinator.ShareGroupTargetAssignmentMetadataValue;
import io.barnabas.protocol.coordinator.ShareSnapshotKey;
import io.barnabas.protocol.coordinator.ShareSnapshotValue;
import io.barnabas.protocol.coordinator.ShareUpdateKey;
import io.barnabas.protocol.coordinator.ShareUpdateValue;
import io.barnabas.protocol.coordinator.TransactionLogKey;
import io.barnabas.protocol.coordinator.TransactionLogValue;
import io.barnabas.protocol.record.Record;
import io.barnabas.protocol.record.TimestampType;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.Message;
import io.barnabas.protocol.wire.WireReader;

/** Prints records of the internal topics as JSON, as Kafka's formatters do: with nothing between two records. */
final class CoordinatorFormat implements ConsoleLoop.Formatter {
    private record Type(
            short id, BiFunction<WireReader, Short, Message> key, BiFunction<WireReader, Short, Message> value) {}

    /** Fields that only some versions have: the first and the last of those. */
    private static final Map<String, List<Integer>> VERSIONS = Map.of(
            "OffsetCommitValue.leaderEpoch", List.of(3, Integer.MAX_VALUE),
            "OffsetCommitValue.expireTimestamp", List.of(1, 1),
            "GroupMetadataValue.currentStateTimestamp", List.of(2, Integer.MAX_VALUE),
            "MemberMetadata.groupInstanceId", List.of(3, Integer.MAX_VALUE),
            "MemberMetadata.rebalanceTimeout", List.of(1, Integer.MAX_VALUE));

    /** Tagged fields, which are left out while they have these defaults. */
    private static final Map<String, Object> TAGGED = Map.of(
            "OffsetCommitValue.topicId",
            Uuid.ZERO,
            "TransactionLogValue.previousProducerId",
            -1L,
            "TransactionLogValue.nextProducerId",
            -1L,
            "TransactionLogValue.nextProducerEpoch",
            (short) -1,
            "TransactionLogValue.clientTransactionVersion",
            (short) 0,
            "ShareGroupTargetAssignmentMetadataValue.assignmentTimestamp",
            0L,
            "ShareSnapshotValue.deliveryCompleteCount",
            -1,
            "ShareUpdateValue.deliveryCompleteCount",
            -1);

    private final List<Type> types;
    private final PrintStream out;

    private CoordinatorFormat(List<Type> types, PrintStream out) {
        this.types = types;
        this.out = out;
    }

    /** The formatter whose class has this name within Kafka's package of the console consumer. */
    static Optional<ConsoleLoop.Formatter> named(String name, PrintStream out) {
        List<Type> types =
                switch (name) {
                    case "OffsetsMessageFormatter" ->
                        List.of(
                                new Type(
                                        LegacyOffsetCommitKey.API_KEY,
                                        LegacyOffsetCommitKey::read,
                                        LegacyOffsetCommitValue::read),
                                new Type(OffsetCommitKey.API_KEY, OffsetCommitKey::read, OffsetCommitValue::read));
                    case "GroupMetadataMessageFormatter" ->
                        List.of(new Type(GroupMetadataKey.API_KEY, GroupMetadataKey::read, GroupMetadataValue::read));
                    case "TransactionLogMessageFormatter" ->
                        List.of(new Type(
                                TransactionLogKey.API_KEY, TransactionLogKey::read, TransactionLogValue::read));
                    case "ShareGroupMessageFormatter" ->
                        List.of(
                                new Type(
                                        ShareGroupMemberMetadataKey.API_KEY,
                                        ShareGroupMemberMetadataKey::read,
                                        ShareGroupMemberMetadataValue::read),
                                new Type(
                                        ShareGroupMetadataKey.API_KEY,
                                        ShareGroupMetadataKey::read,
                                        ShareGroupMetadataValue::read),
                                new Type(
                                        ShareGroupTargetAssignmentMetadataKey.API_KEY,
                                        ShareGroupTargetAssignmentMetadataKey::read,
                                        ShareGroupTargetAssignmentMetadataValue::read),
                                new Type(
                                        ShareGroupTargetAssignmentMemberKey.API_KEY,
                                        ShareGroupTargetAssignmentMemberKey::read,
                                        ShareGroupTargetAssignmentMemberValue::read),
                                new Type(
                                        ShareGroupCurrentMemberAssignmentKey.API_KEY,
                                        ShareGroupCurrentMemberAssignmentKey::read,
                                        ShareGroupCurrentMemberAssignmentValue::read),
                                new Type(
                                        ShareGroupStatePartitionMetadataKey.API_KEY,
                                        ShareGroupStatePartitionMetadataKey::read,
                                        ShareGroupStatePartitionMetadataValue::read));
                    case "group.share.ShareGroupStateMessageFormatter" ->
                        List.of(
                                new Type(ShareSnapshotKey.API_KEY, ShareSnapshotKey::read, ShareSnapshotValue::read),
                                new Type(ShareUpdateKey.API_KEY, ShareUpdateKey::read, ShareUpdateValue::read));
                    default -> List.of();
                };
        return types.isEmpty() ? Optional.empty() : Optional.of(new CoordinatorFormat(types, out));
    }

    @Override
    public void print(TopicPartition partition, Record record, TimestampType timestampType) {
        if (!record.hasKey()) {
            return;
        }
        try {
            var key = new WireReader(record.key().slice());
            short id = key.int16();
            types.stream().filter(type -> type.id() == id).forEach(type -> print(type, key, record.value()));
        } catch (MalformedMessageException e) {
            throw new IllegalArgumentException("It is not a record of this formatter: " + e.getMessage(), e);
        }
    }

    private void print(Type type, WireReader key, ByteBuffer valueBytes) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("key", part("type", type.id(), describe(type.key().apply(key, (short) 0), 0)));
        json.put("value", null);
        if (valueBytes != null) {
            var value = new WireReader(valueBytes.slice());
            short version = value.int16();
            json.put("value", part("version", version, describe(type.value().apply(value, version), version)));
        }
        var text = new StringBuilder();
        Json.write(json, text);
        out.print(text);
    }

    private static Map<String, Object> part(String name, short number, Object data) {
        Map<String, Object> part = new LinkedHashMap<>();
        part.put(name, number);
        part.put("data", data);
        return part;
    }

    private static Object describe(Object value, int version) {
        if (value == null || value instanceof Number || value instanceof Boolean || value instanceof String) {
            return value;
        } else if (value instanceof Uuid) {
            return value.toString();
        } else if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        } else if (value instanceof List<?> list) {
            return list.stream().map(element -> describe(element, version)).toList();
        }
        return fields(value, version);
    }

    /** The generated classes have the fields of Kafka's schemas in their order, each with a method of its name. */
    private static Map<String, Object> fields(Object message, int version) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (var field : message.getClass().getDeclaredFields()) {
            String name = message.getClass().getSimpleName() + "." + field.getName();
            var versions = VERSIONS.getOrDefault(name, List.of(version, version));
            if (!Modifier.isStatic(field.getModifiers()) && version >= versions.get(0) && version <= versions.get(1)) {
                Object value = read(message, field.getName());
                if (value == null || !value.equals(TAGGED.get(name))) {
                    fields.put(field.getName(), describe(value, version));
                }
            }
        }
        return fields;
    }

    private static Object read(Object message, String field) {
        try {
            return message.getClass().getMethod(field).invoke(message);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("A generated class has no method for its field " + field, e);
        }
    }
}
