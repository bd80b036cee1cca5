package io.barnabas.broker.mirror;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

import io.barnabas.broker.telemetry.Family;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.protocol.message.DescribeMirrorResponse;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** Shows on /metrics what this broker answers to DescribeMirror. Without a mirror there are no series. */
public final class MirrorMetrics {
    private static final String PREFIX = "barnabas_mirror_";
    private static final double MS_PER_SECOND = 1_000;

    private final Supplier<DescribeMirrorResponse> description;

    /** The description is asked for at each scrape, on the scraping thread. */
    public MirrorMetrics(Supplier<DescribeMirrorResponse> description) {
        this.description = description;
    }

    /** Call this once. */
    public void register(Telemetry telemetry) {
        telemetry.source(this::families);
    }

    private List<Family> families() {
        var mirror = description.get();
        if (mirror.sourceClusterId().isEmpty()) {
            return List.of();
        }
        var families = new ArrayList<>(ofBroker(mirror));
        families.add(states(mirror.topics()));
        families.addAll(ofTopics(mirror.topics()));
        return families;
    }

    private static List<Family> ofBroker(DescribeMirrorResponse mirror) {
        var reached = Family.gauge(PREFIX + "source_reached", "1 if this broker reaches the source and all its brokers")
                .add(mirror.sourceReached() ? 1 : 0);
        var copied = Family.untyped(PREFIX + "copied_bytes", "Bytes that this broker has copied since it started")
                .add((double) mirror.copiedBytes());
        var left = Family.gauge(PREFIX + "remaining_seconds", "When this broker will have caught up");
        if (mirror.secondsLeft() >= 0) {
            left.add((double) mirror.secondsLeft());
        }
        var synced = Family.gauge(PREFIX + "last_sync_timestamp_seconds", "When a sync last ended");
        if (mirror.lastSyncMs() >= 0) {
            synced.add(mirror.lastSyncMs() / MS_PER_SECOND);
        }
        return List.of(reached, copied, left, synced);
    }

    private static Family states(List<MirrorTopic> topics) {
        var states = Family.gauge(PREFIX + "topics", "Topics of the mirror", "state");
        for (var state : MirrorTopicState.values()) {
            long count = topics.stream()
                    .filter(topic -> topic.state() == state.code())
                    .count();
            states.add((double) count, state.name().toLowerCase(Locale.ROOT));
        }
        return states;
    }

    private static List<Family> ofTopics(List<MirrorTopic> topics) {
        var lag = Family.gauge(PREFIX + "lag_records", "Offsets of the source that are not copied yet", "topic");
        var age = Family.gauge(PREFIX + "lag_seconds", "How far the copy is behind the source", "topic");
        var waiting = Family.gauge(PREFIX + "waiting_partitions", "Partitions whose copy is held up", "topic");
        var skipped = Family.gauge(
                PREFIX + "skipped_records", "Offsets that the source deleted before they were copied", "topic");
        var late = Family.gauge(
                PREFIX + "late_records", "Offsets that the source has gained since the topic moved", "topic");
        for (var topic : topics) {
            if (topic.led().isEmpty()) {
                continue;
            }
            var progress = MirroredTopicProgress.of(topic.state(), topic.led());
            progress.lagRecords().ifPresent(records -> lag.add((double) records, topic.name()));
            progress.lagMs().ifPresent(ms -> age.add(ms / MS_PER_SECOND, topic.name()));
            waiting.add(progress.waits().size(), topic.name());
            skipped.add((double) progress.skippedRecords(), topic.name());
            late.add((double) progress.lateRecords(), topic.name());
        }
        return List.of(lag, age, waiting, skipped, late);
    }
}
