package io.barnabas.broker.client;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import io.barnabas.broker.client.connection.InFlightRequest;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/**
 * Keeps the leaders of some topics up to date without ever waiting. Writers and readers go on with the partitions that
 * they can reach, and with the last known leaders while no broker answers.
 */
public final class LeaderCache {
    private static final int MAX_AGE_MS = 5_000;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(50, 1_000);
    /** A broker that hangs must not hide for long that its partitions have new leaders. */
    private static final int RESPONSE_MS = 10_000;

    private final Client client;
    private final Topics topics;
    private final Set<String> watched = new LinkedHashSet<>();
    private final Map<String, TopicLayout> layouts = new HashMap<>();
    private boolean watchesAll;
    private boolean creates;
    private InFlightRequest<MetadataResponse> lookUp;
    private WaitDeadline expiry;
    private WaitDeadline pause = WaitDeadline.now();
    private long pauseMs;
    private boolean isStale;
    private int failures;
    private String outage;
    private int updates;

    public LeaderCache(Client client, Topics topics) {
        this.client = client;
        this.topics = topics;
        expiry = client.clock().deadlineIn(MAX_AGE_MS);
    }

    public void watch(String topic) {
        if (watched.add(topic) && !layouts.containsKey(topic)) {
            topics.cached(topic).ifPresentOrElse(known -> layouts.put(topic, new TopicLayout(known)), this::doubt);
        }
    }

    public void watchAll() {
        watchesAll = true;
        doubt();
    }

    /** Lets brokers create the watched topics, if their configuration allows that. */
    public void allowCreation() {
        creates = true;
    }

    /** Looks the leaders up again soon. */
    public void doubt() {
        isStale = true;
    }

    /** What is known about each topic, including that it does not exist. */
    public Map<String, TopicLayout> layouts() {
        return layouts;
    }

    /** How often a broker has described the topics. */
    public int updates() {
        return updates;
    }

    /** The leader of a partition; {@link TopicLayout#NO_LEADER} if none is known. */
    public int of(TopicPartition partition) {
        var layout = layouts.get(partition.topic());
        int leader = layout == null ? TopicLayout.NO_LEADER : layout.leader(partition.partition());
        if (!client.nodes().knows(leader)) {
            doubt();
            return TopicLayout.NO_LEADER;
        }
        return leader;
    }

    /** Why the last look-up failed; empty if it did not. */
    public Optional<String> outage() {
        return Optional.ofNullable(outage);
    }

    /**
     * Takes the response to a look-up, and begins the next one when it is due.
     *
     * @throws ApiException if the node cannot describe topics at all
     */
    public void advance() {
        if (lookUp != null && lookUp.isDone()) {
            var done = lookUp;
            lookUp = null;
            if (done.failure() != null
                    && ErrorCategories.isTemporary(done.failure().error())) {
                fail(done.failure());
            } else {
                accept(done.response());
            }
        }
        if (lookUp == null && pause.hasPassed() && (isStale || expiry.hasPassed())) {
            // The pauses grow as long as each look-up is followed by new doubts.
            pauseMs = BACKOFF.after(isStale ? pauseMs : 0);
            pause = client.clock().deadlineIn(pauseMs);
            isStale = false;
            var request = Client.metadataRequest(watchesAll ? null : List.copyOf(watched), creates);
            lookUp = client.nodes().anyAtOnce().send(request, Math.min(RESPONSE_MS, client.responseMs()));
        }
    }

    private void fail(ApiException cause) {
        outage = cause.getMessage();
        doubt();
        int candidates = client.nodes().candidates().size();
        if (++failures < candidates) {
            pause = WaitDeadline.now();
        } else if (failures == candidates + 1) {
            client.patience().tell(outage + " Trying again ...");
        }
    }

    private void accept(MetadataResponse response) {
        client.remember(response);
        if (watchesAll) {
            layouts.clear();
        }
        learn(response);
        failures = 0;
        outage = null;
        expiry = client.clock().deadlineIn(MAX_AGE_MS);
        updates++;
    }

    /** Takes the topics in a response. */
    public void learn(MetadataResponse response) {
        for (var topic : response.topics()) {
            topics.remember(topic);
            layouts.put(topic.name(), new TopicLayout(topic));
        }
    }
}
