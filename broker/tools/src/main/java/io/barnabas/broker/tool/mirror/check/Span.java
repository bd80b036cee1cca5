package io.barnabas.broker.tool.mirror.check;

import io.barnabas.protocol.TopicPartition;

/** The offsets of a partition from {@code from} up to, but without, {@code to}. */
record Span(TopicPartition place, long from, long to) {
    boolean isEmpty() {
        return from >= to;
    }

    boolean contains(long offset) {
        return offset >= from && offset < to;
    }

    Span startingAt(long offset) {
        return new Span(place, offset, to);
    }

    Span notBefore(long offset) {
        return new Span(place, Math.max(from, offset), to);
    }

    Span notBeyond(long offset) {
        return new Span(place, from, Math.min(to, offset));
    }
}
