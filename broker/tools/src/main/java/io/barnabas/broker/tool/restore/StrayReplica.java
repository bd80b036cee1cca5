package io.barnabas.broker.tool.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.admin.StrayLogAdmin;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.StrayLogsResponse.StrayLogReport;

/** A stray log, and the broker that has it. */
public record StrayReplica(int broker, StrayLogReport log) {
    /** Raft's order of logs: a longer log of an earlier leader has records that were never committed. */
    static final Comparator<StrayReplica> BY_PROGRESS = Comparator.<StrayReplica>comparingInt(
                    replica -> replica.log.leaderEpoch())
            .thenComparingLong(replica -> replica.log.endOffset())
            .thenComparingLong(replica -> -replica.log.startOffset());

    /**
     * Lists the stray logs of all brokers, by topic and partition.
     *
     * @throws ApiException if a broker does not tell, because it may have the most complete log
     */
    public static List<StrayReplica> ofCluster(Client client) {
        var replicas = new ArrayList<StrayReplica>();
        for (var broker : client.cluster().registered().brokers()) {
            int id = broker.brokerId();
            if (broker.isFenced()) {
                throw new ApiException(
                        ErrorCode.BROKER_NOT_AVAILABLE,
                        "Broker " + id + " is down, and may have stray logs. Start it. If it is lost for good, run"
                                + " `kafka-cluster.sh unregister --id " + id + "`.");
            }
            new StrayLogAdmin(client).list(id).forEach(log -> replicas.add(new StrayReplica(id, log)));
        }
        replicas.sort(Comparator.<StrayReplica, String>comparing(replica -> replica.log.topic())
                .thenComparingInt(replica -> replica.log.partition())
                .thenComparingInt(StrayReplica::broker));
        return replicas;
    }

    /** A sentence for {@code cluster status}; empty if no broker is known to have stray logs. */
    public static Optional<String> notice(Client client) {
        try {
            int count = client.reports().strayLogCount();
            return count == 0
                    ? Optional.empty()
                    : Optional.of("The brokers keep " + count + (count == 1 ? " stray log" : " stray logs")
                            + " outside of any topic. \"barnabas topic strays\" lists them.");
        } catch (ApiException e) {
            return Optional.empty();
        }
    }

    boolean hasRecords() {
        return log.sizeBytes() > 0;
    }
}
