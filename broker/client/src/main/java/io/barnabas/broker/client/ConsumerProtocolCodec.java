package io.barnabas.broker.client;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ConsumerProtocolAssignment;
import io.barnabas.protocol.message.ConsumerProtocolSubscription;
import io.barnabas.protocol.message.JoinGroupResponse.JoinGroupResponseMember;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.Message;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/** What the members of a classic group send to each other: a version, then a message. Later versions only add fields. */
public final class ConsumerProtocolCodec {
    public static final String TYPE = "consumer";

    private static final short VERSION = 3;

    private ConsumerProtocolCodec() {}

    public static byte[] subscription(List<String> topics) {
        return write(new ConsumerProtocolSubscription().topics(topics));
    }

    /** Throws ApiException if the subscription is malformed. */
    public static ClassicAssignor.Member member(JoinGroupResponseMember member) {
        var subscription = read(member.metadata(), ConsumerProtocolSubscription::read)
                .orElseThrow(() -> new ApiException(
                        ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                        "The member " + member.memberId() + " has joined the group with a malformed subscription."
                                + " Stop that member, or use another group."));
        Set<TopicPartition> owned = new HashSet<>();
        for (var topic : subscription.ownedPartitions()) {
            topic.partitions().forEach(partition -> owned.add(new TopicPartition(topic.topic(), partition)));
        }
        return new ClassicAssignor.Member(
                member.memberId(), member.groupInstanceId(), Set.copyOf(subscription.topics()), owned);
    }

    public static byte[] assignment(List<TopicPartition> partitions) {
        var topics = PartitionRequests.byTopic(
                partitions,
                TopicPartition::partition,
                (name, indexes) -> new ConsumerProtocolAssignment.TopicPartition()
                        .topic(name)
                        .partitions(indexes));
        return write(new ConsumerProtocolAssignment().assignedPartitions(topics));
    }

    /** The partitions in an assignment; empty if it is malformed. A member that the leader has left out gets no bytes. */
    public static Optional<List<TopicPartition>> partitions(byte[] assignment) {
        if (assignment.length == 0) {
            return Optional.of(List.of());
        }
        return read(assignment, ConsumerProtocolAssignment::read).map(read -> read.assignedPartitions().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(partition -> new TopicPartition(topic.topic(), partition)))
                .toList());
    }

    /** The bytes come from another client, and the coordinator has not checked them. */
    private static <T> Optional<T> read(byte[] bytes, BiFunction<WireReader, Short, T> decoder) {
        try {
            var reader = new WireReader(ByteBuffer.wrap(bytes));
            short version = (short) Math.min(reader.int16(), VERSION);
            return version < 0 ? Optional.empty() : Optional.of(decoder.apply(reader, version));
        } catch (MalformedMessageException e) {
            return Optional.empty();
        }
    }

    private static byte[] write(Message message) {
        var writer = new WireWriter();
        writer.int16(VERSION);
        message.write(writer, VERSION);
        return writer.toByteArray();
    }
}
