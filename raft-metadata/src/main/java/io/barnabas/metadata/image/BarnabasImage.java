package io.barnabas.metadata.image;

import java.util.stream.Stream;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.metadata.ConfigRecord;
import io.barnabas.protocol.metadata.HistoryEraRecord;
import io.barnabas.protocol.metadata.SchemaTopicRecord;
import io.barnabas.protocol.metadata.TokenFingerprintRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.pcollections.TreePMap;

/**
 * The parts of the metadata that Kafka does not have. They are the same at each {@link BarnabasVersion}, which only
 * decides how they are written. Immutable.
 *
 * @param eras the id of each era of the {@link MetadataHistory}, by the last index before it
 * @param tokenFingerprint null if no token was issued yet
 */
public record BarnabasImage(
        TreePMap<Long, Uuid> eras,
        String tokenFingerprint,
        StoredMirror mirror,
        MovesImage moves,
        TiersImage tiers,
        SchemaTopicImage schemaTopic) {
    static final BarnabasImage EMPTY = new BarnabasImage(
            TreePMap.empty(), null, StoredMirror.EMPTY, MovesImage.EMPTY, TiersImage.EMPTY, SchemaTopicImage.UNUSED);

    /** The ids of our own records begin here, far above Kafka's. */
    private static final int FIRST_ID = 1_000;

    /** Whether a record belongs here, and means nothing to Kafka. */
    public static boolean isOwn(ApiMessage record) {
        return record.apiKey() >= FIRST_ID || LegacyConfigRecords.matches(record);
    }

    /** Precondition: the record {@link #isOwn}. */
    BarnabasImage with(ApiMessage record) {
        if (record instanceof ConfigRecord config) {
            return with(LegacyConfigRecords.read(mirror, config));
        } else if (record instanceof HistoryEraRecord era) {
            var next = era.removed() ? eras.minus(era.afterIndex()) : eras.plus(era.afterIndex(), era.era());
            return new BarnabasImage(next, tokenFingerprint, mirror, moves, tiers, schemaTopic);
        } else if (record instanceof TokenFingerprintRecord token) {
            return new BarnabasImage(eras, token.fingerprint(), mirror, moves, tiers, schemaTopic);
        } else if (MovesImage.key(record) != null) {
            return new BarnabasImage(eras, tokenFingerprint, mirror, moves.with(record), tiers, schemaTopic);
        } else if (TiersImage.holds(record)) {
            return withTiers(tiers.with(record));
        } else if (record instanceof SchemaTopicRecord topic) {
            return withSchemaTopic(SchemaTopicImage.of(topic));
        }
        return new BarnabasImage(eras, tokenFingerprint, mirror.with(record), moves, tiers, schemaTopic);
    }

    BarnabasImage withTiers(TiersImage next) {
        return new BarnabasImage(eras, tokenFingerprint, mirror, moves, next, schemaTopic);
    }

    BarnabasImage withSchemaTopic(SchemaTopicImage next) {
        return new BarnabasImage(eras, tokenFingerprint, mirror, moves, tiers, next);
    }

    long heapBytes() {
        return (long) eras.size() * HeapWeight.ENTRY_BYTES + mirror.heapBytes() + tiers.heapBytes();
    }

    Stream<ApiMessage> records() {
        return Stream.<Stream<? extends ApiMessage>>of(
                        eras.entrySet().stream().map(era -> new HistoryEraRecord()
                                .afterIndex(era.getKey())
                                .era(era.getValue())),
                        Stream.ofNullable(tokenFingerprint)
                                .map(known -> new TokenFingerprintRecord().fingerprint(known)),
                        mirror.records(),
                        moves.records(),
                        tiers.records(),
                        schemaTopic.records())
                .flatMap(part -> part);
    }
}
