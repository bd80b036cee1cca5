package io.barnabas.broker.tool.assess;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.client.LogBound;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeProducersResponse.ProducerState;

/**
 * Looks for transactions that hang, for which a cut-over would wait in vain. The age of a transaction proves little,
 * because applications choose their timestamps. It must also stay as it is for the whole assessment, and no coordinator
 * may be working on it.
 */
final class TransactionSurvey {
    private static final Set<String> UNDER_WAY =
            Set.of("Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence");

    private final Client source;
    private final AssessmentReport report;
    private final Set<Integer> brokers;
    private Map<TopicPartition, List<ProducerState>> open = new TreeMap<>();

    TransactionSurvey(Client source, AssessmentReport report, Set<Integer> brokers) {
        this.source = source;
        this.report = report;
        this.brokers = brokers;
    }

    void begin(List<String> topics) {
        var stable = source.partitions().bounds(topics, LogBound.LAST_STABLE);
        var ends = source.partitions().bounds(topics, LogBound.HIGH_WATERMARK);
        var waiting = stable.keySet().stream()
                .filter(place -> stable.get(place) < ends.getOrDefault(place, 0L))
                .toList();
        open = source.partitions().openTransactions(waiting);
        open.values().removeIf(List::isEmpty);
    }

    /** @param longestMs how long a coordinator lets a transaction last */
    void end(long longestMs) {
        Set<Long> underWay = askCoordinators();
        long oldestMs = source.clock().nowMs() - longestMs;
        List<String> hanging = new ArrayList<>();
        source.partitions().openTransactions(open.keySet()).forEach((place, producers) -> producers.stream()
                .filter(producer -> producer.lastTimestamp() < oldestMs && !underWay.contains(producer.producerId()))
                .filter(open.get(place)::contains)
                .forEach(producer -> hanging.add(place + " at offset " + producer.currentTxnStartOffset())));
        report.add(
                Section.OBSTACLES,
                "A cut-over waits for all transactions, and these seem to hang. Check them with \"kafka-transactions.sh"
                        + " find-hanging\", and end them with its \"abort\"",
                hanging);
    }

    /** Returns the producers whose transactions a coordinator will end. */
    private Set<Long> askCoordinators() {
        Set<Long> underWay = new HashSet<>();
        if (!source.supports(ApiKey.LIST_TRANSACTIONS, 0)) {
            report.add(Section.UNSEEN, "The transactional ids, which this source does not list. Kafka does since 3.0.");
            return underWay;
        }
        Set<String> ids = new TreeSet<>();
        var listed = ClusterAdmin.requireAll(brokers, source.cluster().transactions(brokers));
        for (var response : listed.values()) {
            Client.check(response.errorCode(), null);
            for (var transaction : response.transactionStates()) {
                ids.add(transaction.transactionalId());
                if (UNDER_WAY.contains(transaction.transactionState())) {
                    underWay.add(transaction.producerId());
                }
            }
        }
        report.add(
                Section.DIFFERENCES,
                "All topics and groups of a transactional application must move in one cut-over. These transactional"
                        + " ids are known",
                ids);
        return underWay;
    }
}
