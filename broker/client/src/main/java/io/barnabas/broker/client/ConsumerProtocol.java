package io.barnabas.broker.client;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ConsumerProtocolAssignment;
import io.barnabas.protocol.message.ConsumerProtocolSubscription;
import io.barnabas.protocol.message.JoinGroupResponse.JoinGroupResponseMember;
import io.barnabas.protocol.wire.Message;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/** What the members of a classic group send to each other: a version, then a message. Later versions only add fields. */
final class ConsumerProtocol {
    static final String TYPE = "consumer";

    private static final short VERSION = 3;

    private ConsumerProtocol() {}

    static byte[] subscription(List<String> topics) {
        return write(new ConsumerProtocolSubscription().topics(topics));
    }

    static Assignor.Member member(JoinGroupResponseMember member) {
        var reader = new WireReader(ByteBuffer.wrap(member.metadata()));
        var subscription = ConsumerProtocolSubscription.read(reader, version(reader));
        Set<TopicPartition> owned = new HashSet<>();
        for (var topic : subscription.ownedPartitions()) {
            topic.partitions().forEach(partition -> owned.add(new TopicPartition(topic.topic(), partition)));
        }
        return new Assignor.Member(
                member.memberId(), member.groupInstanceId(), Set.copyOf(subscription.topics()), owned);
    }

    static byte[] assignment(List<TopicPartition> partitions) {
        Map<String, ConsumerProtocolAssignment.TopicPartition> topics = new LinkedHashMap<>();
        for (var partition : partitions) {
            topics.computeIfAbsent(
                            partition.topic(), name -> new ConsumerProtocolAssignment.TopicPartition().topic(name))
                    .partitions()
                    .add(partition.partition());
        }
        return write(new ConsumerProtocolAssignment().assignedPartitions(new ArrayList<>(topics.values())));
    }

    /** The partitions in an assignment. A member that the leader has left out gets no bytes. */
    static List<TopicPartition> partitions(byte[] assignment) {
        if (assignment.length < Short.BYTES) {
            return List.of();
        }
        var reader = new WireReader(ByteBuffer.wrap(assignment));
        return ConsumerProtocolAssignment.read(reader, version(reader)).assignedPartitions().stream()
                .flatMap(topic ->
                        topic.partitions().stream().map(partition -> new TopicPartition(topic.topic(), partition)))
                .toList();
    }

    private static short version(WireReader reader) {
        return (short) Math.min(reader.int16(), VERSION);
    }

    private static byte[] write(Message message) {
        var writer = new WireWriter();
        writer.int16(VERSION);
        message.write(writer, VERSION);
        return writer.toByteArray();
    }
}
