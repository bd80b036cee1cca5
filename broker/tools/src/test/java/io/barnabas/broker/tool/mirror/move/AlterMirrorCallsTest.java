package io.barnabas.broker.tool.mirror.move;

import java.util.List;
import java.util.stream.IntStream;

import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class AlterMirrorCallsTest {
    private static List<Integer> topicsPerRequest(IntStream partitionCounts) {
        var topics = partitionCounts
                .mapToObj(count -> new MirrorTopic().partitionCount(count))
                .toList();
        return AlterMirrorCalls.portions(new ChosenTopics(null, topics)).stream()
                .map(portion -> portion.topics().size())
                .toList();
    }

    @Test
    void aRequestStaysBelowTheLimitOfADecisionAndATopicStaysWhole() {
        assertEquals(List.of(), topicsPerRequest(IntStream.empty()));
        assertEquals(List.of(2, 1, 1, 1), topicsPerRequest(IntStream.of(3_999, 1, 1, 9_000, 1)));
        assertEquals(
                List.of(500, 500, 1), topicsPerRequest(IntStream.range(0, 1_001).map(any -> 1)));
    }
}
