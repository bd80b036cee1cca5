package io.barnabas.broker.coordinator.group.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.LongStream;

import com.dynatrace.hash4j.hashing.Hashing;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;

/**
 * Finds out to which topics a classic group of protocol type "consumer" subscribes. The broker need not understand the
 * members' metadata, but consumers of all versions begin it in the same way: a version (int16), the topics, user data.
 */
final class Subscriptions {
    private static final Subscriptions NONE = new Subscriptions(new long[0]);

    /** Sorted hashes of the names. The names themselves could take twenty times the bytes that the members have sent. */
    private final long[] topics;

    private Subscriptions(long[] topics) {
        this.topics = topics;
    }

    boolean contains(String topic) {
        return Arrays.binarySearch(topics, hash(topic)) >= 0;
    }

    long heapBytes() {
        return (long) Long.BYTES * topics.length;
    }

    private static long hash(String topic) {
        return Hashing.xxh3_64().hashCharsToLong(topic);
    }

    /** Null if the group has another type or no protocol yet, or if a member's metadata has another format. */
    static Subscriptions of(ClassicGroup group) {
        if (!group.usesConsumerProtocol()) {
            return null;
        }
        if (group.size() == 0) {
            return NONE;
        }
        if (group.protocolName() == null) {
            return null;
        }
        var topics = LongStream.builder();
        try {
            for (var member : group.members()) {
                read(member.metadata(group.protocolName()), topics);
            }
        } catch (MalformedMessageException e) {
            return null;
        }
        long[] sorted = topics.build().toArray();
        Arrays.sort(sorted);
        int distinct = 0;
        for (long hash : sorted) {
            if (distinct == 0 || sorted[distinct - 1] != hash) {
                sorted[distinct++] = hash;
            }
        }
        return new Subscriptions(Arrays.copyOf(sorted, distinct));
    }

    private static void read(byte[] metadata, LongStream.Builder topics) {
        var reader = new WireReader(ByteBuffer.wrap(metadata));
        if (reader.int16() < 0) {
            throw new MalformedMessageException("The version of a subscription must not be negative");
        }
        int count = reader.arrayLength(false);
        for (int i = 0; i < count; i++) {
            topics.add(hash(reader.string(false)));
        }
        reader.nullableBytes(false);
    }
}
