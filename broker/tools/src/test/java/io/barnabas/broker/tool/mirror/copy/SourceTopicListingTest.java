package io.barnabas.broker.tool.mirror.copy;

import java.util.List;

import io.barnabas.broker.client.HurriedClock;
import io.barnabas.broker.client.InMemoryChannel;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseBroker;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A topic that was just created must not be left out in silence. */
class SourceTopicListingTest {
    @Test
    void aTopicThatOneBrokerKnowsIsCopiedOrReported() {
        var fresh = new MetadataResponseTopic().name("fresh").partitions(List.of(new MetadataResponsePartition()));
        InMemoryChannel source = (broker, request) -> new MetadataResponse()
                .brokers(List.of(new MetadataResponseBroker().nodeId(0), new MetadataResponseBroker().nodeId(1)))
                .topics(broker == 0 ? List.of() : List.of(fresh, new MetadataResponseTopic().name("unfinished")));
        var listing = SourceTopicListing.ofAllBrokers(source.client(new HurriedClock()));
        var report = new SyncReport();
        assertEquals(List.of(fresh), listing.ready(listing.names(), report));
        assertTrue(report.problems().get(0).endsWith(": unfinished."), report.problems()::toString);
    }
}
