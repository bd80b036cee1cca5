package io.barnabas.metadata.image;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.HistoryEraRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Tells whether metadata continues other metadata. Cluster id, index and term cannot: a controller that was formatted
 * again or restored from a backup uses the same ones for other changes. So the first change of each active controller begins
 * an era with a random id, and the metadata lists its eras (decision 12). Immutable.
 */
public final class MetadataHistory {
    /** The era of everything that was committed before the first era record. */
    public static final String FIRST_ERA = "initial";

    /** Older eras are forgotten. A node that has missed so many elections counts as one with another history. */
    static final int MAX_ERAS = 10_000;

    private final MetadataImage image;
    /** The id of each era, by the last index before it. */
    private final NavigableMap<Long, Uuid> eras;

    private final long index;

    /**
     * A point in a history. Metadata with the same position is the same metadata.
     *
     * @param index the index in the metadata log; 0 for a node without metadata
     */
    public record Position(String era, long index) {
        @Override
        public String toString() {
            return "offset " + index + " of history " + era;
        }
    }

    MetadataHistory(MetadataImage image) {
        this.image = image;
        this.eras = image.own().eras();
        this.index = image.index();
    }

    /** The position of the newest change. */
    public Position position() {
        return new Position(eraAt(index), index);
    }

    /** Whether this history has passed through a position. */
    public boolean contains(Position other) {
        return other.index <= index && (other.index == 0 || other.era.equals(eraAt(other.index)));
    }

    /**
     * Whether a position belongs to another history. This history cannot tell for a position beyond its end; the node
     * that is further ahead can.
     */
    public boolean contradicts(Position other) {
        return other.index <= index && !contains(other);
    }

    /** The id of the oldest era. It is random, all nodes know it, and no client does. */
    public String oldestEra() {
        return eras.isEmpty() ? FIRST_ERA : eras.firstEntry().getValue().toString();
    }

    /** Null if the era is forgotten. */
    private String eraAt(long someIndex) {
        var era = eras.lowerEntry(someIndex);
        return era != null ? era.getValue().toString() : eras.size() < MAX_ERAS ? FIRST_ERA : null;
    }

    /** The records that begin a new era. They must be in the next batch of the log. */
    public List<ApiMessage> begin(Uuid era) {
        var records = new ArrayList<>(LegacyConfigRecords.ifNeeded(
                image, null, new HistoryEraRecord().afterIndex(index).era(era)));
        if (eras.size() >= MAX_ERAS) {
            var oldest = new HistoryEraRecord().afterIndex(eras.firstKey()).removed(true);
            records.addAll(LegacyConfigRecords.ifNeeded(image, null, oldest));
        }
        return records;
    }
}
