package io.barnabas.protocol.mirror;

import java.util.function.BiPredicate;

import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;

/** The versions of APIs that the source of a mirror must offer, so that a copy finds out when it loses records. */
public final class SourceVersions {
    /** Ends a sentence that begins with "A source needs". */
    public static final String NEEDED =
            "Fetch 12, as in Apache Kafka 2.8 or later, or Fetch 11 with OffsetForLeaderEpoch 3, Metadata 7 and OffsetFetch 7";

    private SourceVersions() {}

    /** Takes whether the source has an API in a version or a later one. An older OffsetFetch hides pending commits. */
    public static boolean suffice(BiPredicate<ApiKey, Integer> has) {
        return comparesEpochs(has)
                || (has.test(ApiKey.FETCH, 11)
                        && has.test(ApiKey.OFFSET_FOR_LEADER_EPOCH, 3)
                        && has.test(ApiKey.METADATA, 7)
                        && has.test(ApiKey.OFFSET_FETCH, 7));
    }

    /** Whether a Fetch can name the last copied epoch. */
    public static boolean comparesEpochs(BiPredicate<ApiKey, Integer> has) {
        return has.test(ApiKey.FETCH, 12);
    }

    public static BiPredicate<ApiKey, Integer> in(ApiVersionsResponse versions) {
        return (api, version) -> versions.apiKeys().stream()
                .anyMatch(known -> known.apiKey() == api.id() && known.maxVersion() >= version);
    }
}
