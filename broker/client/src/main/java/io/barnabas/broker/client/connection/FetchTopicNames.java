package io.barnabas.broker.client.connection;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Lets a Fetch name its topics if they have no ids. A Kafka that runs with an old {@code inter.broker.protocol.version}
 * offers the versions with ids, although it has none.
 */
public final class FetchTopicNames {
    private static final short LAST_FETCH_WITH_NAMES = 12;

    private FetchTopicNames() {}

    /** The highest version, up to the one that both sides know, in which a request keeps its meaning. */
    public static short versionFor(ApiMessage request, short common) {
        return common > LAST_FETCH_WITH_NAMES && request instanceof FetchRequest fetch && lacksIds(fetch)
                ? LAST_FETCH_WITH_NAMES
                : common;
    }

    private static boolean lacksIds(FetchRequest fetch) {
        return fetch.topics().stream().anyMatch(topic -> topic.topicId().equals(Uuid.ZERO))
                || fetch.forgottenTopicsData().stream()
                        .anyMatch(topic -> topic.topicId().equals(Uuid.ZERO));
    }
}
