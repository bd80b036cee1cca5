package io.barnabas.broker.client;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.JoinGroupResponse.JoinGroupResponseMember;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ConsumerProtocolCodecTest {
    @Test
    void anAssignmentThatIsCutOffIsMalformed() {
        var partitions = List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 2));
        var whole = ConsumerProtocolCodec.assignment(partitions);
        assertEquals(Optional.of(partitions), ConsumerProtocolCodec.partitions(whole));
        assertEquals(Optional.of(List.of()), ConsumerProtocolCodec.partitions(new byte[0]));
        for (int length = 1; length < whole.length; length++) {
            assertEquals(Optional.empty(), ConsumerProtocolCodec.partitions(Arrays.copyOf(whole, length)));
        }
    }

    @Test
    void aSubscriptionThatIsCutOffNamesItsMember() {
        var whole = ConsumerProtocolCodec.subscription(List.of("orders"));
        var member = new JoinGroupResponseMember().memberId("stranger").metadata(whole);
        assertEquals(Set.of("orders"), ConsumerProtocolCodec.member(member).topics());
        for (int length = 0; length < whole.length; length++) {
            member.metadata(Arrays.copyOf(whole, length));
            var refusal = assertThrows(ApiException.class, () -> ConsumerProtocolCodec.member(member));
            assertTrue(refusal.getMessage().contains("stranger"), refusal::getMessage);
        }
    }
}
