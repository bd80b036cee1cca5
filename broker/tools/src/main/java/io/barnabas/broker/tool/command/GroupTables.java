package io.barnabas.broker.tool.command;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.GroupOffsets;
import io.barnabas.broker.client.admin.PartitionLeaders;
import io.barnabas.broker.client.admin.ShareProgress;
import io.barnabas.broker.text.Table;
import io.barnabas.protocol.TopicPartition;

/** The tables of {@code barnabas group describe}. */
final class GroupTables {
    private GroupTables() {}

    static Table partitions(Call call, GroupDescription group) {
        return group.isShareGroup() ? shared(call, group) : committed(call, group);
    }

    private static Table committed(Call call, GroupDescription group) {
        var committed = new GroupOffsets(call.client(), call.topics(), group.id()).committed();
        Map<TopicPartition, GroupDescription.Member> readers = new HashMap<>();
        group.members().forEach(member -> member.assignment().forEach(partition -> readers.put(partition, member)));
        var partitions = new TreeSet<>(committed.keySet());
        partitions.addAll(readers.keySet());
        var ends = call.topics().offsets(PartitionLeaders.of(call.topics()).led(partitions), Topics.LATEST);
        var transactions = new TransactionColumns(call, ends);
        var table = transactions.table("topic", "partition", "committed", "end", "lag", "client", "host");
        for (var partition : partitions) {
            Long offset = committed.get(partition);
            var reader = readers.get(partition);
            table.row(transactions.row(
                    partition,
                    partition.topic(),
                    partition.partition(),
                    offset,
                    ends.get(partition),
                    offset == null || !ends.containsKey(partition) ? null : ends.get(partition) - offset,
                    reader == null ? null : reader.clientId(),
                    reader == null ? null : reader.host()));
        }
        return table;
    }

    private static Table shared(Call call, GroupDescription group) {
        var table = new Table(
                "topic",
                "partition",
                "start",
                "end",
                "lag",
                "inFlight",
                "redeliveries",
                "blocked",
                "heldMs",
                "holder",
                "client",
                "host");
        for (var progress : ShareProgress.of(call.client(), call.topics(), group)) {
            var holder = Optional.ofNullable(progress.holder());
            table.row(
                    progress.partition().topic(),
                    progress.partition().partition(),
                    progress.start(),
                    progress.end(),
                    progress.lag(),
                    progress.inFlight(),
                    progress.redeliveries(),
                    progress.isBlocked(),
                    holder.map(ShareProgress.Holder::heldMs).orElse(null),
                    holder.map(ShareProgress.Holder::memberId).orElse(null),
                    holder.map(ShareProgress.Holder::clientId).orElse(null),
                    holder.map(ShareProgress.Holder::host).orElse(null));
        }
        return table;
    }

    static Table members(GroupDescription group) {
        var members = group.members().stream()
                .sorted(Comparator.comparing(GroupDescription.Member::clientId)
                        .thenComparing(GroupDescription.Member::id))
                .toList();
        if (group.type().equals(GroupDescription.STREAMS)) {
            var table = new Table("member", "client", "host", "process", "activeTasks", "standbyTasks");
            members.forEach(member -> table.row(
                    member.id(),
                    member.clientId(),
                    member.host(),
                    member.tasks().processId(),
                    member.tasks().active(),
                    member.tasks().standby()));
            return table;
        }
        if (!group.readsTopics()) {
            var table = new Table("member", "client", "host");
            members.forEach(member -> table.row(member.id(), member.clientId(), member.host()));
            return table;
        }
        var table = new Table("member", "client", "host", "partitions");
        members.forEach(member -> table.row(
                member.id(),
                member.clientId(),
                member.host(),
                member.hasMalformedAssignment()
                        ? null
                        : member.assignment().stream()
                                .sorted()
                                .map(String::valueOf)
                                .toList()));
        return table;
    }
}
