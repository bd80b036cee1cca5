package io.barnabas.broker.tool.mirror.copy;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.TopicPartition;

/**
 * What the user has said about a mirror. What is empty stays as the mirror has it.
 *
 * @param secured whether the source needs TLS or a login
 * @param rate bytes per second for all brokers together; 0 for no limit
 * @param fromOffsets where the copies of some partitions begin
 * @param withoutAcls confirms that all clients here may read what the source guards with ACLs
 */
public record StartOptions(
        Optional<String> servers,
        boolean secured,
        Optional<TopicChoice> topics,
        OptionalLong rate,
        OptionalInt replicas,
        Optional<CopyTiering> tiering,
        Map<TopicPartition, Long> fromOffsets,
        ScramPasswordFile passwords,
        boolean withoutAcls) {
    /** All topics of a source without security. */
    public static StartOptions of(String servers) {
        return new StartOptions(
                Optional.of(servers),
                false,
                Optional.empty(),
                OptionalLong.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                Map.of(),
                ScramPasswordFile.NONE,
                false);
    }

    public StartOptions withTopics(TopicChoice choice) {
        return new StartOptions(
                servers, secured, Optional.of(choice), rate, replicas, tiering, fromOffsets, passwords, withoutAcls);
    }
}
