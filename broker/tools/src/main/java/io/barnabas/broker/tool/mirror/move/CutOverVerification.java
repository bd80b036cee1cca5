package io.barnabas.broker.tool.mirror.move;

import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.tool.mirror.FindingsVerdict;
import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.check.RecordVerification;
import io.barnabas.broker.tool.mirror.check.VerificationDepth;

/**
 * The comparison of the copy with the source. It is made while applications still run, and made again in the pause only
 * for the topics for which it may have gone stale.
 */
final class CutOverVerification {
    private static final String POLICY = "cleanup.policy";
    private static final String TOMBSTONE_TIME = "delete.retention.ms";

    /** @param expiresMs from then on, the source may have removed a tombstone or a marker that we never saw */
    private record Basis(Map<Integer, Integer> epochs, long expiresMs) {}

    private final MirrorClusters migration;
    private final Map<String, Basis> bases = new TreeMap<>();

    CutOverVerification(MirrorClusters migration) {
        this.migration = migration;
    }

    /** @param completeAtMs the copy has all that the source had at this time */
    void establish(ChosenTopics topics, long completeAtMs) {
        var source = new SourceTopicMetadata(migration.source(), topics);
        var configs = migration.source().configs();
        var policies = configs.values(ConfigAdmin.Type.TOPIC, topics.names(), POLICY);
        var tombstoneTimes = configs.values(ConfigAdmin.Type.TOPIC, topics.names(), TOMBSTONE_TIME);
        verify(topics.names());
        for (var name : topics.names()) {
            long expiresMs = expiry(policies.get(name), tombstoneTimes.get(name), completeAtMs);
            bases.put(name, new Basis(source.epochs(name), expiresMs));
        }
    }

    private static long expiry(String policy, String tombstoneTime, long completeAtMs) {
        if (!Objects.requireNonNullElse(policy, "compact").contains("compact")) {
            return Long.MAX_VALUE;
        }
        long keptMs = Long.parseLong(Objects.requireNonNullElse(tombstoneTime, "0"));
        return keptMs > Long.MAX_VALUE / 2 ? Long.MAX_VALUE : completeAtMs + keptMs;
    }

    /**
     * Call this when the copy ends where the quiet source does. A new leader there may have other records below the
     * same end, which our fetchers learn only with their next request.
     */
    void renew(ChosenTopics topics, SourceTopicMetadata source) {
        long nowMs = migration.clock().nowMs();
        var stale = topics.names();
        stale.removeIf(name -> bases.containsKey(name)
                && bases.get(name).epochs().equals(source.epochs(name))
                && nowMs < bases.get(name).expiresMs());
        if (!stale.isEmpty()) {
            verify(stale);
        }
    }

    private void verify(Collection<String> topics) {
        var obstacles = new RecordVerification(migration)
                .all(topics, VerificationDepth.COMPACTED_IN_FULL).stream()
                        .map(difference -> MigrationFinding.obstacle("The copy differs from the source. "
                                + difference.sentence() + " \"barnabas mirror recopy\" copies a topic anew."))
                        .toList();
        new FindingsVerdict(migration, obstacles).requireClear();
    }
}
