package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

import io.barnabas.broker.simulation.MigrationSituation;
import io.barnabas.broker.simulation.MigrationWorld;
import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.harness.migration.ObservedGroup;
import io.barnabas.harness.migration.ObservedPermission;
import io.barnabas.harness.migration.ObservedRecord;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.ShareAcknowledgeRequest;
import io.barnabas.protocol.message.ShareFetchRequest;
import io.barnabas.protocol.message.ShareFetchResponse;
import io.barnabas.protocol.message.ShareGroupHeartbeatRequest;
import io.barnabas.protocol.message.ShareGroupHeartbeatResponse;

/** A member of a share group, which releases some records. Only its group's configs keep aborted records from it. */
public final class MigratingShareWorker extends MigratingApplication {
    private static final byte GROUP_RESOURCE = 32;
    private static final byte GAP = 0;
    private static final byte ACCEPT = 1;
    private static final byte RELEASE = 2;

    private final ObservedGroup group;
    private final List<TopicPartition> assigned = new ArrayList<>();
    private String memberId;
    private int epoch;

    /** Sets the configs of the group at the source. */
    public MigratingShareWorker(MigrationWorld world, String name, List<TopicPartition> places, long gapMs) {
        super(world, name, places, gapMs);
        group = new ObservedGroup(name, topic(), true);
        world.promises().expect(group);
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(GROUP_RESOURCE)
                .resourceName(name)
                .configs(List.of(
                        config("share.auto.offset.reset", "earliest"),
                        config("share.isolation.level", "read_committed"),
                        config("share.record.lock.duration.ms", "2000"),
                        config("share.delivery.count.limit", Integer.toString(SharedTopic.DELIVERY_LIMIT))));
        world.source().ask(new IncrementalAlterConfigsRequest().resources(List.of(resource)), 1);
        world.source().awaitMetadata();
    }

    private static IncrementalAlterConfigsRequest.AlterableConfig config(String key, String value) {
        return new IncrementalAlterConfigsRequest.AlterableConfig().name(key).value(value);
    }

    @Override
    public List<ObservedPermission> needs(String user) {
        return List.of(
                new ObservedPermission(user, "READ", "TOPIC", topic()),
                new ObservedPermission(user, "READ", "GROUP", name));
    }

    @Override
    void reset() {
        memberId = newMemberId();
        epoch = 0;
        assigned.clear();
    }

    @Override
    void step(Runnable done) {
        Runnable failed = () -> {
            epoch = 0;
            done.run();
        };
        this.<ShareGroupHeartbeatResponse>call(groupCoordinator(), heartbeat(epoch), 1, failed, response -> {
            epoch = response.memberEpoch();
            if (response.assignment() != null) {
                assigned.clear();
                response.assignment().topicPartitions().forEach(topic -> topic.partitions()
                        .forEach(index -> assigned.add(places.get(index))));
            }
            if (assigned.isEmpty()) {
                done.run();
            } else {
                fetch(world.anyOf(assigned), done);
            }
        });
    }

    private ShareGroupHeartbeatRequest heartbeat(int memberEpoch) {
        return new ShareGroupHeartbeatRequest()
                .groupId(name)
                .memberId(memberId)
                .memberEpoch(memberEpoch)
                .subscribedTopicNames(List.of(topic()));
    }

    /** Each step has a share session of its own. */
    private void fetch(TopicPartition place, Runnable done) {
        int leader = site.rumouredLeader(place);
        int most = (int) events.between(1, 8);
        var topic = new ShareFetchRequest.FetchTopic()
                .topicId(site.cluster.topicId(topic()))
                .partitions(List.of(new ShareFetchRequest.FetchPartition().partitionIndex(place.partition())));
        var request = new ShareFetchRequest()
                .groupId(name)
                .memberId(memberId)
                .maxWaitMs(100)
                .minBytes(1)
                .maxBytes(CommittedFetch.MAX_BYTES)
                .maxRecords(most)
                .batchSize(most)
                .topics(List.of(topic));
        this.<ShareFetchResponse>call(leader, request, 2, done, response -> response.responses().stream()
                .flatMap(answer -> answer.partitions().stream())
                .filter(data -> !data.acquiredRecords().isEmpty())
                .findFirst()
                .ifPresentOrElse(data -> work(leader, place, data, done), done));
    }

    private void work(int leader, TopicPartition place, ShareFetchResponse.PartitionData data, Runnable done) {
        var records = CommittedFetch.records(place, data.records(), batch -> false);
        var finished = new TreeMap<Long, ObservedRecord>();
        var partition = new ShareAcknowledgeRequest.AcknowledgePartition().partitionIndex(place.partition());
        for (var range : data.acquiredRecords()) {
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                byte outcome = range.deliveryCount() == 1 && events.chance(0.1) ? RELEASE : ACCEPT;
                byte type = records.containsKey(offset) ? outcome : GAP;
                if (type == ACCEPT) {
                    finished.put(offset, records.get(offset));
                } else if (type == RELEASE) {
                    world.promises().released(role, group, records.get(offset));
                }
                partition
                        .acknowledgementBatches()
                        .add(new ShareAcknowledgeRequest.AcknowledgementBatch()
                                .firstOffset(offset)
                                .lastOffset(offset)
                                .acknowledgeTypes(List.of(type)));
            }
        }
        finished.values().forEach(record -> world.promises().processed(role, group, record));
        var topic = new ShareAcknowledgeRequest.AcknowledgeTopic()
                .topicId(site.cluster.topicId(topic()))
                .partitions(List.of(partition));
        var request = new ShareAcknowledgeRequest()
                .groupId(name)
                .memberId(memberId)
                .shareSessionEpoch(-1)
                .topics(List.of(topic));
        call(leader, request, 2, done, response -> {
            log("has accepted " + finished.keySet() + " of " + place);
            finished.values().forEach(record -> world.promises().committed(role, group, record));
            knownAt.add(role);
            world.arisen().add(MigrationSituation.SHARE_WORKER_ACKNOWLEDGES);
            done.run();
        });
    }

    @Override
    void end(boolean isOrderly, Runnable done) {
        if (isOrderly && epoch > 0) {
            call(groupCoordinator(), heartbeat(-1), 1, done, response -> done.run());
        } else {
            done.run();
        }
    }
}
