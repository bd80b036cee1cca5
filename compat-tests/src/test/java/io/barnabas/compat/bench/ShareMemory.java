package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.barnabas.compat.cluster.Product;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Measures the live heap that some share groups add to a broker, and that of ten times as many. Each group has one
 * member with a session, which holds records of all six partitions of a topic.
 */
final class ShareMemory {
    static final String NAME = "share-memory";

    /** These load the classes and the coordinators, and are not counted. */
    private static final int FIRST_GROUPS = 100;

    private static final int RECORDS = 6_000;
    private static final String AN_HOUR_MS = "3600000";
    /** Members and locks must last until the end. */
    private static final Map<String, String> SETTINGS = Map.of(
            "group.share.max.session.timeout.ms", AN_HOUR_MS,
            "group.share.session.timeout.ms", AN_HOUR_MS,
            "group.share.max.record.lock.duration.ms", AN_HOUR_MS,
            "group.share.record.lock.duration.ms", AN_HOUR_MS);

    private final Contender contender;
    private final RawConnection connection;
    private int groups;

    private ShareMemory(Contender contender, RawConnection connection) {
        this.contender = contender;
        this.connection = connection;
    }

    static void run(Product product, Path home, Figures figures, int few) throws Exception {
        try (var contender = Contender.started(product, home, SETTINGS);
                var connection = contender.connect()) {
            ShareGroups.fill(contender, NAME, RECORDS);
            Topics.awaitCoordinators(contender);
            var memory = new ShareMemory(contender, connection);
            double before = memory.heapMibAfterAdding(FIRST_GROUPS);
            double ofFew = memory.heapMibAfterAdding(few) - before;
            double ofMany = memory.heapMibAfterAdding(9 * few) - before;
            figures.add(NAME + ", heap of " + few + " groups, MiB", product, ofFew);
            figures.add(NAME + ", heap of " + 10 * few + " groups, MiB", product, ofMany);
            figures.add(NAME + ", growth for ten times the groups", product, ofMany / ofFew);
        }
    }

    private double heapMibAfterAdding(int count) throws Exception {
        var names = IntStream.range(groups, groups + count)
                .mapToObj(number -> NAME + "-" + number)
                .toList();
        groups += count;
        ShareGroups.beginAtEarliest(contender, names);
        var waiting = new ArrayList<>(names.stream().map(Member::new).toList());
        Failover.await("the records of " + count + " groups", () -> {
            for (var member : waiting) {
                member.step();
            }
            waiting.removeIf(Member::holdsAllPartitions);
            return waiting.isEmpty();
        });
        return contender.liveHeapMib();
    }

    private ApiMessage call(ApiMessage request) throws IOException {
        short version = request.highestSupportedVersion();
        connection.send(RawConnection.frame(request, version));
        return RawConnection.decode(connection.receive(), request.apiKey(), version);
    }

    private final class Member {
        private final String group;
        private final String id = Uuid.randomUuid().toString();
        private final List<Integer> withoutRecords = new ArrayList<>();
        private int memberEpoch;
        private int sessionEpoch;
        /** Null until all partitions are assigned. */
        private Uuid topicId;

        private Member(String group) {
            this.group = group;
        }

        private boolean holdsAllPartitions() {
            return topicId != null && withoutRecords.isEmpty();
        }

        private void step() throws IOException {
            if (topicId == null) {
                beat();
            } else {
                fetch();
            }
        }

        private void beat() throws IOException {
            var response = (ShareGroupHeartbeatResponseData) call(new ShareGroupHeartbeatRequestData()
                    .setGroupId(group)
                    .setMemberId(id)
                    .setMemberEpoch(memberEpoch)
                    .setSubscribedTopicNames(List.of(NAME)));
            if (response.errorCode() == 0 && response.assignment() != null) {
                memberEpoch = response.memberEpoch();
                for (var assigned : response.assignment().topicPartitions()) {
                    if (assigned.partitions().size() == ShareGroups.PARTITIONS) {
                        topicId = assigned.topicId();
                        withoutRecords.addAll(assigned.partitions());
                    }
                }
            }
        }

        private void fetch() throws IOException {
            var request = new ShareFetchRequestData()
                    .setGroupId(group)
                    .setMemberId(id)
                    .setShareSessionEpoch(sessionEpoch++)
                    .setMaxWaitMs(100)
                    .setMinBytes(1)
                    .setMaxBytes(1 << 24)
                    .setMaxRecords(RECORDS)
                    .setBatchSize(500);
            var topic = new ShareFetchRequestData.FetchTopic().setTopicId(topicId);
            withoutRecords.forEach(partition ->
                    topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition)));
            request.topics().add(topic);
            var response = (ShareFetchResponseData) call(request);
            if (response.errorCode() != 0) {
                throw new IOException("ShareFetch failed with error " + response.errorCode());
            }
            response.responses().stream()
                    .flatMap(answer -> answer.partitions().stream())
                    .filter(answer -> !answer.acquiredRecords().isEmpty())
                    .forEach(answer -> withoutRecords.remove(Integer.valueOf(answer.partitionIndex())));
        }
    }
}
