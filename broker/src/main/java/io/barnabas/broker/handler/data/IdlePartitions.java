package io.barnabas.broker.handler.data;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.request.ResourceType;
import io.barnabas.broker.telemetry.TopicTelemetry;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.storage.dir.LogDirectory;
import io.barnabas.storage.log.ReadIsolation;

/**
 * The partitions of a consumer's session that its fetches skip. What no watch reports is checked here, once for each
 * topic and log directory. Guarded by the session.
 */
final class IdlePartitions {
    /** Without a read now and then, PageCacheGuess would take the next records for old ones. */
    private static final long READ_ALL_NS = TimeUnit.SECONDS.toNanos(10);

    private final Map<IdleGroup, IdleGroup> groups = new LinkedHashMap<>();

    // How and when all partitions were read last.
    private ReadIsolation isolation;
    private boolean readsFollowers;
    private long readNs;

    /** The idle partitions of one topic in one log directory. */
    static final class IdleGroup {
        private final String topic;
        private final TopicTelemetry telemetry;
        private final LogDirectory directory;
        private int size;

        private IdleGroup(FetchedPartition member) {
            topic = member.target().topic();
            telemetry = member.partition().telemetry();
            directory = member.partition().log().directory();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof IdleGroup that
                    && topic.equals(that.topic)
                    && telemetry.equals(that.telemetry)
                    && directory.equals(that.directory);
        }

        /** Not that of the name, which clients choose. */
        @Override
        public int hashCode() {
            return telemetry.hashCode();
        }
    }

    void add(FetchedPartition fetched) {
        var group = groups.computeIfAbsent(new IdleGroup(fetched), first -> first);
        group.size++;
        fetched.target().watch().idleIn = group;
    }

    /** Does nothing if the partition is not idle. */
    void remove(FetchTarget target) {
        var group = target.watch().idleIn;
        target.watch().idleIn = null;
        if (group != null && --group.size == 0) {
            groups.remove(group);
        }
    }

    /** Whether a read of these partitions would find what the last one did, unless their watches have reported. */
    boolean mayBeSkipped(RequestContext context, Fetcher fetcher, long nowNs) {
        boolean asksAsBefore = fetcher.isolation() == isolation && fetcher.readsFollowers() == readsFollowers;
        if (fetcher.isFollower() || !asksAsBefore || nowNs - readNs >= READ_ALL_NS) {
            return false;
        }
        for (var group : groups.keySet()) {
            // The read that follows a refusal writes the audit log.
            if (!group.directory.isOnline()
                    || !context.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, group.topic)) {
                return false;
            }
        }
        return true;
    }

    void allAreRead(Fetcher fetcher, long nowNs) {
        isolation = fetcher.isolation();
        readsFollowers = fetcher.readsFollowers();
        readNs = nowNs;
    }

    /** As in Kafka, the metrics count a fetch for each partition of the session. */
    void countFetch() {
        for (var group : groups.keySet()) {
            group.telemetry.fetchedNothing(group.size);
        }
    }
}
