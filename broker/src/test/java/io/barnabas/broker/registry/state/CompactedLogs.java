package io.barnabas.broker.registry.state;

import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;

/** Reads a log as a broker would after a compaction. The offset of a record is its index. */
public final class CompactedLogs {
    private CompactedLogs() {}

    /** Below an offset, only the last record of each key is left. */
    public static RegistryImage replay(List<RegistryRecord> log, int compactedEnd, boolean dropsTombstones) {
        var lastOffsets = new HashMap<String, Integer>();
        IntStream.range(0, compactedEnd)
                .forEach(offset -> lastOffsets.put(log.get(offset).key(), offset));
        var image = RegistryImage.EMPTY;
        for (int offset = 0; offset < log.size(); offset++) {
            var record = log.get(offset);
            boolean isKept = offset >= compactedEnd
                    || (lastOffsets.get(record.key()) == offset && (record.value() != null || !dropsTombstones));
            image = image.apply(offset, isKept ? record.keyBytes() : null, record.valueBytes());
        }
        return image;
    }

    /** All on which the answers to reads depend. */
    public static List<Object> visibleState(RegistryImage image) {
        return List.of(
                image.entries.entries(),
                image.contexts(),
                image.bytesByOwner(),
                image.versionCount(),
                image.allVersions()
                        .map(version -> List.of(
                                version,
                                image.schemaOf(version.subject().context(), version.id()),
                                image.versionsWithGuid(version.guid()).toList()))
                        .toList());
    }
}
