package io.barnabas.broker.web;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A place between the records of several partitions: the offset that comes next in each of them. A page of records
 * lies between two places, so the neighbouring pages neither skip nor repeat a record, whatever the timestamps are.
 *
 * @param offsets in the order of the partitions
 */
record PageCursor(List<Long> offsets) {
    /** Stands for the start of a partition, wherever it is. */
    static final long START = 0;
    /** Stands for the end of a partition, wherever it is. */
    static final long END = Long.MAX_VALUE;

    /** Reads what {@link #text} has written. Partitions that were added since then lie after the place. */
    static PageCursor parse(String text, int partitions) {
        var parts = text.split("\\.", partitions + 1);
        if (parts.length > partitions) {
            throw new IllegalArgumentException("This place has offsets for more than " + partitions
                    + " partitions. Perhaps the topic was created anew. Begin at the first page.");
        }
        List<Long> offsets = new ArrayList<>();
        for (int i = 0; i < partitions; i++) {
            offsets.add(i < parts.length ? Parameters.number("Each offset of a place", parts[i], END) : START);
        }
        return new PageCursor(offsets);
    }

    /** The offsets with dots between them, which need no escapes in a URL. */
    String text() {
        return offsets.stream().map(String::valueOf).collect(Collectors.joining("."));
    }
}
