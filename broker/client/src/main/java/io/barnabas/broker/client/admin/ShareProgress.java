package io.barnabas.broker.client.admin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.ShareGroupOffsets;
import io.barnabas.broker.client.Topics;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.NodeReportRequest;
import io.barnabas.protocol.message.NodeReportResponse.SharePartitionReport;

/**
 * Where a share group stands in one partition. A number that is not known is null. Only the partition's leader knows
 * about the locks, and only a broker of Barnabas tells.
 *
 * @param start the offset of the first record that is not finished
 * @param members how many members are assigned to the partition
 * @param inFlight how many records members hold
 * @param redeliveries how many unfinished records are in their second or a later delivery, or wait for it
 * @param isBlocked whether no new records are delivered until the one at the start is finished
 * @param holder who holds the record at the start; null if nobody does
 */
public record ShareProgress(
        TopicPartition partition,
        Long start,
        Long end,
        Long lag,
        int members,
        Long inFlight,
        Long redeliveries,
        Boolean isBlocked,
        Holder holder) {

    /**
     * A consumer that holds a record.
     *
     * @param clientId null, like the host, if the consumer is not a member of the group: leaders do not check that
     */
    public record Holder(String memberId, String clientId, String host, long heldMs) {}

    /** Asks the coordinator and the leaders about all partitions of a share group. */
    public static List<ShareProgress> of(Client client, Topics topics, GroupDescription group) {
        var stored = new ShareGroupOffsets(client, group.id()).stored();
        Map<TopicPartition, Integer> readers = new HashMap<>();
        Map<String, GroupDescription.Member> members = new HashMap<>();
        for (var member : group.members()) {
            members.put(member.id(), member);
            member.assignment().forEach(partition -> readers.merge(partition, 1, Integer::sum));
        }
        readers.keySet().forEach(partition -> stored.putIfAbsent(partition, ShareGroupOffsets.Stored.UNKNOWN));
        var ends = topics.offsetsNow(stored.keySet(), Topics.LATEST);
        var reports = reports(client, group.id(), stored.keySet());
        var all = new ArrayList<ShareProgress>();
        stored.forEach((partition, offsets) -> {
            var report = reports.get(partition);
            all.add(new ShareProgress(
                    partition,
                    // The stored start may trail that of the leader.
                    report == null || report.startOffset() < 0 ? offsets.start() : Long.valueOf(report.startOffset()),
                    ends.get(partition),
                    offsets.lag(),
                    readers.getOrDefault(partition, 0),
                    report == null ? null : report.inFlight(),
                    report == null ? null : report.redeliveries(),
                    report == null ? null : report.isBlocked(),
                    report == null || report.holderId().isEmpty() ? null : holder(report, members)));
        });
        return all;
    }

    private static Holder holder(SharePartitionReport report, Map<String, GroupDescription.Member> members) {
        var member = members.get(report.holderId());
        return member == null
                ? new Holder(report.holderId(), null, null, report.heldMs())
                : new Holder(report.holderId(), member.clientId(), member.host(), report.heldMs());
    }

    /** The partitions whose leaders answer. One that its leader has not loaded has no locks and no start. */
    private static Map<TopicPartition, SharePartitionReport> reports(
            Client client, String group, Collection<TopicPartition> partitions) {
        var names = partitions.stream().map(TopicPartition::topic).distinct().toList();
        Map<TopicPartition, Integer> leaders = new HashMap<>();
        for (var topic : client.metadata(names, false).topics()) {
            topic.partitions()
                    .forEach(partition -> leaders.put(
                            new TopicPartition(topic.name(), partition.partitionIndex()), partition.leaderId()));
        }
        var request = new NodeReportRequest().groupId(group).includeSharePartitions(true);
        Map<TopicPartition, SharePartitionReport> reports = new HashMap<>();
        client.reports().askEach(leaders.values(), request).forEach((broker, response) -> {
            Map<TopicPartition, SharePartitionReport> loaded = new HashMap<>();
            response.sharePartitions()
                    .forEach(report -> loaded.put(new TopicPartition(report.topicName(), report.partition()), report));
            leaders.forEach((partition, leader) -> {
                if (leader.equals(broker)) {
                    reports.put(partition, loaded.getOrDefault(partition, new SharePartitionReport().startOffset(-1)));
                }
            });
        });
        return reports;
    }
}
