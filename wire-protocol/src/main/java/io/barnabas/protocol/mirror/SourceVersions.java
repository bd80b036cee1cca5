package io.barnabas.protocol.mirror;

import java.util.function.ToIntFunction;

import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;

/** The versions of APIs that the source of a mirror must offer, so that a copy finds out when it loses records. */
public final class SourceVersions {
    /** Ends a sentence that begins with "A source needs". */
    public static final String NEEDED =
            "Fetch 12, as in Apache Kafka 2.8 or later, or Fetch 11 with OffsetForLeaderEpoch 3 and Metadata 7";

    private SourceVersions() {}

    /** Takes the highest version of each API, which is negative for a missing one. */
    public static boolean suffice(ToIntFunction<ApiKey> newest) {
        return comparesEpochs(newest)
                || (newest.applyAsInt(ApiKey.FETCH) == 11
                        && newest.applyAsInt(ApiKey.OFFSET_FOR_LEADER_EPOCH) >= 3
                        && newest.applyAsInt(ApiKey.METADATA) >= 7);
    }

    /** Whether a Fetch can name the last copied epoch. */
    public static boolean comparesEpochs(ToIntFunction<ApiKey> newest) {
        return newest.applyAsInt(ApiKey.FETCH) >= 12;
    }

    public static ToIntFunction<ApiKey> in(ApiVersionsResponse versions) {
        return api -> versions.apiKeys().stream()
                .filter(known -> known.apiKey() == api.id())
                .mapToInt(known -> known.maxVersion())
                .max()
                .orElse(-1);
    }
}
