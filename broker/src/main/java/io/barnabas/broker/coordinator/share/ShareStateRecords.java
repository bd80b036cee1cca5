package io.barnabas.broker.coordinator.share;

import java.nio.ByteBuffer;
import java.util.List;

import io.barnabas.broker.coordinator.CoordinatorRecord;
import io.barnabas.protocol.coordinator.ShareSnapshotKey;
import io.barnabas.protocol.coordinator.ShareSnapshotValue;
import io.barnabas.protocol.coordinator.ShareUpdateKey;
import io.barnabas.protocol.coordinator.ShareUpdateValue;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;

/** Writes and reads the records of {@code __share_group_state}, in Apache Kafka's format. Stateless. */
public final class ShareStateRecords {
    private static final short VERSION = 0;
    private static final int BYTES_PER_BATCH = 20;
    private static final int MAX_FIXED_BYTES = 200;
    private static final int MAX_BYTES_PER_CHAR = 3;

    private ShareStateRecords() {}

    /** Whether the snapshot of a key with so many batches fits into the log. */
    static boolean fits(ShareKey key, int batches, int maxBytes) {
        return MAX_FIXED_BYTES + (long) MAX_BYTES_PER_CHAR * key.groupId().length() + (long) BYTES_PER_BATCH * batches
                <= maxBytes;
    }

    static CoordinatorRecord snapshot(ShareKey key, int snapshotEpoch, StoredState state, long nowMs) {
        var value = new ShareSnapshotValue()
                .snapshotEpoch(snapshotEpoch)
                .stateEpoch(state.stateEpoch())
                .leaderEpoch(state.leaderEpoch())
                .startOffset(state.startOffset())
                .deliveryCompleteCount(state.deliveryCompleteCount())
                .createTimestamp(nowMs)
                .writeTimestamp(nowMs);
        for (var batch : state.batches()) {
            value.stateBatches()
                    .add(new ShareSnapshotValue.StateBatch()
                            .firstOffset(batch.firstOffset())
                            .lastOffset(batch.lastOffset())
                            .deliveryState(batch.state())
                            .deliveryCount(batch.deliveryCount()));
        }
        return CoordinatorRecord.of(snapshotKey(key), value, VERSION);
    }

    /** Creates the record for a change that has these batches and leads to this state. */
    static CoordinatorRecord update(ShareKey key, int snapshotEpoch, StoredState state, List<StateBatch> changed) {
        var value = new ShareUpdateValue()
                .snapshotEpoch(snapshotEpoch)
                .leaderEpoch(state.leaderEpoch())
                .startOffset(state.startOffset())
                .deliveryCompleteCount(state.deliveryCompleteCount());
        for (var batch : changed) {
            value.stateBatches()
                    .add(new ShareUpdateValue.StateBatch()
                            .firstOffset(batch.firstOffset())
                            .lastOffset(batch.lastOffset())
                            .deliveryState(batch.state())
                            .deliveryCount(batch.deliveryCount()));
        }
        return CoordinatorRecord.of(
                new ShareUpdateKey()
                        .groupId(key.groupId())
                        .topicId(key.topicId())
                        .partition(key.partition()),
                value,
                VERSION);
    }

    static CoordinatorRecord tombstone(ShareKey key) {
        return CoordinatorRecord.tombstone(snapshotKey(key));
    }

    private static ShareSnapshotKey snapshotKey(ShareKey key) {
        return new ShareSnapshotKey()
                .groupId(key.groupId())
                .topicId(key.topicId())
                .partition(key.partition());
    }

    static StoredState state(ShareSnapshotValue value) {
        var batches = value.stateBatches().stream()
                .map(b -> new StateBatch(b.firstOffset(), b.lastOffset(), b.deliveryState(), b.deliveryCount()))
                .toList();
        return new StoredState(
                value.stateEpoch(),
                value.leaderEpoch(),
                value.startOffset(),
                value.deliveryCompleteCount(),
                StateBatches.inOrder(batches, value.startOffset()));
    }

    static List<StateBatch> batches(ShareUpdateValue value) {
        return value.stateBatches().stream()
                .map(b -> new StateBatch(b.firstOffset(), b.lastOffset(), b.deliveryState(), b.deliveryCount()))
                .toList();
    }

    /**
     * Reads one record of the log.
     *
     * @param value null for a tombstone
     * @return null if this release does not know the record's type or version
     */
    public static CoordinatorRecord read(ByteBuffer key, ByteBuffer value) {
        var keyReader = new WireReader(key);
        short type = keyReader.int16();
        boolean isSnapshot = type == ShareSnapshotKey.API_KEY;
        if (!isSnapshot && type != ShareUpdateKey.API_KEY) {
            return null;
        }
        ApiMessage readKey =
                isSnapshot ? ShareSnapshotKey.read(keyReader, VERSION) : ShareUpdateKey.read(keyReader, VERSION);
        if (value == null) {
            return CoordinatorRecord.tombstone(readKey);
        }
        var reader = new WireReader(value);
        if (reader.int16() != VERSION) {
            return null;
        }
        return CoordinatorRecord.of(
                readKey,
                isSnapshot ? ShareSnapshotValue.read(reader, VERSION) : ShareUpdateValue.read(reader, VERSION),
                VERSION);
    }
}
