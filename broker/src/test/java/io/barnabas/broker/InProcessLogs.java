package io.barnabas.broker;

import java.util.Optional;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.storage.log.PartitionLog;

/** Shows the logs of a broker, also those whose replicas still wait for a disk that hangs. */
public final class InProcessLogs {
    private InProcessLogs() {}

    public static Optional<PartitionLog> find(BrokerServer broker, TopicPartition partition) {
        return Optional.ofNullable(broker.logs()).flatMap(logs -> logs.log(partition));
    }
}
