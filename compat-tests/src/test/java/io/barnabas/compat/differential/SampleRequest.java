package io.barnabas.compat.differential;

import java.util.List;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.ResourceType;

/**
 * A row of {@link GuardedRequests}, for the tests of other packages.
 *
 * @param needsCluster whether it needs a permission on the cluster
 */
public record SampleRequest(String name, ApiMessage message, short version, boolean needsCluster) {
    /** Follow the name of the group to name groups of the other protocols. */
    public static final String OF_CONSUMERS = GuardedRequests.OF_CONSUMERS;

    public static final String OF_SHARES = GuardedShareGroups.OF_SHARES;
    public static final String OF_STREAMS = GuardedStreamsRequests.OF_STREAMS;

    /** Small valid requests of all APIs, each in its highest version. None deletes the topic. */
    public static List<SampleRequest> about(String topic, Uuid topicId, String group, String transaction) {
        var subjects = new GuardedRequests.Subjects(
                topic,
                group,
                transaction,
                version -> topic + ".doomed",
                name -> name.equals(topic) ? topicId : GuardedCluster.UNKNOWN_ID);
        return GuardedRequests.about(subjects).stream().map(SampleRequest::of).toList();
    }

    private static SampleRequest of(GuardedRequest request) {
        int version = request.versions().get(request.versions().size() - 1);
        return new SampleRequest(
                request.name(),
                request.message(version),
                (short) version,
                request.rights(false).stream().anyMatch(right -> right.type() == ResourceType.CLUSTER));
    }
}
