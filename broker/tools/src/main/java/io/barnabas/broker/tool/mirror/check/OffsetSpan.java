package io.barnabas.broker.tool.mirror.check;

import io.barnabas.protocol.TopicPartition;

/** The offsets of a partition from {@code from} up to, but without, {@code to}. */
record OffsetSpan(TopicPartition place, long from, long to) {
    boolean isEmpty() {
        return from >= to;
    }

    boolean contains(long offset) {
        return offset >= from && offset < to;
    }

    OffsetSpan startingAt(long offset) {
        return new OffsetSpan(place, offset, to);
    }

    OffsetSpan notBefore(long offset) {
        return new OffsetSpan(place, Math.max(from, offset), to);
    }

    OffsetSpan notBeyond(long offset) {
        return new OffsetSpan(place, from, Math.min(to, offset));
    }
}
