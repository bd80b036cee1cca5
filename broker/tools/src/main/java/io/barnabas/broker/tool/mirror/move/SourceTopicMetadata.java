package io.barnabas.broker.tool.mirror.move;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** What the source's metadata says about topics of the mirror. */
final class SourceTopicMetadata {
    private final Map<String, MetadataResponseTopic> byName = new TreeMap<>();

    /** @throws ApiException if a topic is no longer the one that was copied */
    SourceTopicMetadata(Client source, ChosenTopics chosen) {
        for (var topic : source.metadata(List.copyOf(chosen.names())).topics()) {
            if (topic.errorCode() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code()) {
                // A broker that has just started may say so, too.
                throw StepRepeater.notYet("The source has no topic " + topic.name() + ".");
            }
            Client.check(topic.errorCode(), null);
            byName.put(topic.name(), topic);
        }
        for (var topic : chosen.topics()) {
            var id = byName.get(topic.name()).topicId();
            if (!id.equals(Uuid.ZERO)
                    && !topic.sourceTopicId().equals(Uuid.ZERO)
                    && !id.equals(topic.sourceTopicId())) {
                throw CutOverPhrases.refusal("The source has deleted " + topic.name() + " and created it again.");
            }
        }
    }

    Collection<MetadataResponseTopic> all() {
        return byName.values();
    }

    int partitionCount(String topic) {
        return byName.get(topic).partitions().size();
    }

    /** The leader epoch of each partition. */
    Map<Integer, Integer> epochs(String topic) {
        var epochs = new TreeMap<Integer, Integer>();
        byName.get(topic)
                .partitions()
                .forEach(partition -> epochs.put(partition.partitionIndex(), partition.leaderEpoch()));
        return epochs;
    }
}
