package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.resource.ResourceType;

/** The rows of {@link GuardedRequests} for ShareFetch and ShareAcknowledge. */
final class GuardedShareFetches {
    private GuardedShareFetches() {}

    static List<GuardedRequest> about(String group, String topic, Uuid topicId) {
        var onGroup = new Right(AclOperation.READ, ResourceType.GROUP, group);
        var onTopic = new Right(AclOperation.READ, ResourceType.TOPIC, topic);
        var fetch = ShareReader.opening(group, "fetcher", topicId)
                .setMaxBytes(1_000)
                .setMaxRecords(1)
                .setMaxWaitMs(20_000);
        // Without a session, the topic is never looked at. ShareFetchIT has a session whose right is withdrawn.
        var acknowledge = new ShareAcknowledgeRequestData()
                .setGroupId(group)
                .setMemberId("stranger")
                .setShareSessionEpoch(1);
        ShareReader.add(acknowledge, topicId, 0, 0, 0, 1);
        return List.of(
                new GuardedRequest("share fetch", version -> fetch)
                        .from(1)
                        .needs(onGroup, onTopic)
                        .roughly(),
                new GuardedRequest("share acknowledge", version -> acknowledge)
                        .from(1)
                        .needs(onGroup));
    }
}
