package io.barnabas.broker.client;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.barnabas.protocol.message.ConsumerGroupDescribeRequest;
import io.barnabas.protocol.message.ConsumerGroupDescribeResponse;
import io.barnabas.protocol.message.ConsumerProtocolSubscription;
import io.barnabas.protocol.message.DescribeGroupsRequest;
import io.barnabas.protocol.message.DescribeGroupsResponse;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;
import io.barnabas.protocol.message.ShareGroupDescribeRequest;
import io.barnabas.protocol.message.ShareGroupDescribeResponse;
import io.barnabas.protocol.message.StreamsGroupDescribeRequest;
import io.barnabas.protocol.message.StreamsGroupDescribeResponse;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;

/**
 * How many members a group has, and what they read. Kafka has another API for each kind of group.
 *
 * @param topics empty if the members do not say, as during a rebalance
 */
public record GroupReaders(int members, List<String> topics) {
    private static final String CLASSIC = "classic";

    private record DescribeApi<R extends ApiMessage>(
            String groupType,
            Function<List<String>, ApiMessage> writer,
            BiConsumer<R, AdminResults<String, GroupReaders>> reader) {
        AdminResults<String, GroupReaders> ask(AdminDriver<String> driver, Collection<ListedGroup> groups) {
            var ids = groups.stream()
                    .filter(group ->
                            groupType.equalsIgnoreCase(group.groupType().isEmpty() ? CLASSIC : group.groupType()))
                    .filter(group ->
                            !groupType.equals(CLASSIC) || group.protocolType().equals(ConsumerProtocolCodec.TYPE))
                    .map(ListedGroup::groupId)
                    .toList();
            return driver.<GroupReaders, R>run(
                    ids,
                    CoordinatorRoutes.GROUPS_AT_ONCE,
                    RetryWindow.USUAL_MS,
                    writer,
                    (asked, response, results) -> reader.accept(response, results));
        }
    }

    private static final List<DescribeApi<?>> APIS = List.of(
            new DescribeApi<>(CLASSIC, ids -> new DescribeGroupsRequest().groups(ids), GroupReaders::classic),
            new DescribeApi<>(
                    "consumer", ids -> new ConsumerGroupDescribeRequest().groupIds(ids), GroupReaders::consumers),
            new DescribeApi<>("share", ids -> new ShareGroupDescribeRequest().groupIds(ids), GroupReaders::shares),
            new DescribeApi<>(
                    "streams", ids -> new StreamsGroupDescribeRequest().groupIds(ids), GroupReaders::streams));

    static AdminResults<String, GroupReaders> of(AdminDriver<String> driver, Collection<ListedGroup> groups) {
        var all = new AdminResults<String, GroupReaders>();
        for (var api : APIS) {
            var some = api.ask(driver, groups);
            all.found().putAll(some.found());
            all.failed().putAll(some.failed());
        }
        return all;
    }

    private static void classic(DescribeGroupsResponse response, AdminResults<String, GroupReaders> results) {
        for (var group : response.groups()) {
            List<String> read = new ArrayList<>();
            group.members().forEach(member -> read.addAll(subscription(member.memberMetadata())));
            results.put(
                    group.groupId(),
                    group.errorCode(),
                    new GroupReaders(group.members().size(), read));
        }
    }

    private static List<String> subscription(byte[] metadata) {
        try {
            var reader = new WireReader(ByteBuffer.wrap(metadata));
            reader.int16();
            // Later versions only add fields.
            return ConsumerProtocolSubscription.read(reader, (short) 0).topics();
        } catch (RuntimeException e) {
            // Brokers pass on whatever bytes a member sends, and none during a rebalance.
            return List.of();
        }
    }

    private static void consumers(ConsumerGroupDescribeResponse response, AdminResults<String, GroupReaders> results) {
        for (var group : response.groups()) {
            List<String> read = new ArrayList<>();
            for (var member : group.members()) {
                read.addAll(member.subscribedTopicNames());
                member.assignment().topicPartitions().forEach(topic -> read.add(topic.topicName()));
                member.targetAssignment().topicPartitions().forEach(topic -> read.add(topic.topicName()));
            }
            results.put(
                    group.groupId(),
                    group.errorCode(),
                    new GroupReaders(group.members().size(), read));
        }
    }

    private static void shares(ShareGroupDescribeResponse response, AdminResults<String, GroupReaders> results) {
        for (var group : response.groups()) {
            List<String> read = new ArrayList<>();
            group.members().forEach(member -> read.addAll(member.subscribedTopicNames()));
            results.put(
                    group.groupId(),
                    group.errorCode(),
                    new GroupReaders(group.members().size(), read));
        }
    }

    private static void streams(StreamsGroupDescribeResponse response, AdminResults<String, GroupReaders> results) {
        for (var group : response.groups()) {
            List<String> read = new ArrayList<>();
            if (group.topology() != null && group.topology().subtopologies() != null) {
                for (var part : group.topology().subtopologies()) {
                    read.addAll(part.sourceTopics());
                    part.repartitionSourceTopics().forEach(topic -> read.add(topic.name()));
                    part.stateChangelogTopics().forEach(topic -> read.add(topic.name()));
                }
            }
            results.put(
                    group.groupId(),
                    group.errorCode(),
                    new GroupReaders(group.members().size(), read));
        }
    }
}
