package io.barnabas.broker.web;

import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeMirrorResponse;
import io.barnabas.protocol.message.DescribeMirrorResponse.LedPartition;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Joins responses that real brokers give only for a moment. */
class MirrorProgressReaderTest {
    private final Uuid id = Uuid.random();

    @Test
    void theLatestLeaderOfEachPartitionCounts() {
        var page = page(Map.of(
                1, broker(5, id, led(0, 1, 10), led(1, 1, 500)).secondsLeft(3).bytesPerSecond(100),
                2, broker(5, id, led(1, 2, 20)).secondsLeft(8).bytesPerSecond(50),
                3, broker(5, id).sourceProblem("No file.")));

        assertEquals(30, page.at("/topics/0/lag").asLong());
        assertEquals(8, page.get("secondsLeft").asLong());
        assertEquals(150, page.get("bytesPerSecond").asLong());
        assertEquals(3, page.at("/problems/0/broker").asInt());
    }

    @Test
    void theLeaderOfAnEarlierCopyDoesNotMakeTheLagKnown() {
        var page = page(Map.of(
                1, broker(6, id, led(0, 1, 0)).secondsLeft(0),
                2, broker(5, Uuid.random(), led(1, 1, 0)).secondsLeft(0)));

        assertEquals(1, page.at("/topics/0/unanswered").asInt());
        assertTrue(page.at("/topics/0/lag").isNull());
        assertTrue(page.get("secondsLeft").isNull());
    }

    @Test
    void aFinishedMirrorAndARefusalShowNothing() {
        var finished = new DescribeMirrorResponse().revision(6);
        var refused = new DescribeMirrorResponse().errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());

        assertFalse(page(Map.of(1, broker(5, id), 2, finished)).get("exists").asBoolean());
        assertFalse(page(Map.of(1, refused)).get("exists").asBoolean());
    }

    private static LedPartition led(int index, int epoch, long lag) {
        return new LedPartition().index(index).leaderEpoch(epoch).sourceEnd(lag);
    }

    private static DescribeMirrorResponse broker(long revision, Uuid topicId, LedPartition... led) {
        var topic =
                new MirrorTopic().name("t").topicId(topicId).partitionCount(2).led(List.of(led));
        return new DescribeMirrorResponse()
                .revision(revision)
                .sourceClusterId("source")
                .topics(List.of(topic));
    }

    private static JsonNode page(Map<Integer, DescribeMirrorResponse> responses) {
        return new ObjectMapper().valueToTree(MirrorProgressReader.of(responses));
    }
}
