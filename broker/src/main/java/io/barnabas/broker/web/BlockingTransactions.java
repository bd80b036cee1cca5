package io.barnabas.broker.web;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.admin.OpenTransactionListing;
import io.barnabas.broker.client.admin.TransactionAdmin;
import io.barnabas.broker.client.admin.UnfinishedTransaction;
import io.barnabas.broker.client.doctor.Remedy;
import io.barnabas.broker.text.ShellSyntax;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/**
 * Finds the open transactions at which groups wait. Brokers do not know the isolation level of a consumer group, but one
 * that has passed the beginning of a transaction does not wait for it.
 */
final class BlockingTransactions {
    /** The position of a group that has no offset in a partition yet. */
    static final long NO_OFFSET = -1;
    /** A healthy application with transactions nearly always has a younger one open. */
    private static final long MIN_AGE_MS = 10_000;

    private final OpenTransactionListing listing;
    private final Map<TopicPartition, UnfinishedTransaction> earliest = new HashMap<>();

    /**
     * @param firstOffsets where the transaction begins, in the partitions in which the group has not passed it
     * @param isReached whether the group has read all that comes before it in one of them
     */
    record Blocker(UnfinishedTransaction transaction, SortedMap<TopicPartition, Long> firstOffsets, boolean isReached) {
        Map<String, Object> brief() {
            return Answer.of("name", transaction.name(), "reached", isReached);
        }

        Object full(List<String> clusterOptions) {
            var remedy = TransactionAdmin.obstacle(transaction)
                    .map(Remedy::byHand)
                    .orElseGet(() -> new Remedy(
                            "If its producer will not end it, abort it. That discards its records.",
                            transaction.abortWords()));
            var answer = brief();
            answer.put("state", transaction.state().name().toLowerCase(Locale.ROOT));
            answer.put("ageMs", transaction.ageMs());
            answer.put("timeoutMs", transaction.timeoutMs());
            answer.put(
                    "partitions",
                    firstOffsets.entrySet().stream()
                            .map(first -> Answer.of(
                                    "topic",
                                    first.getKey().topic(),
                                    "partition",
                                    first.getKey().partition(),
                                    "offset",
                                    first.getValue().toString()))
                            .toList());
            answer.put("remedy", remedy.json(clusterOptions, ShellSyntax.ANY));
            return answer;
        }
    }

    BlockingTransactions(OpenTransactionListing listing) {
        this.listing = listing;
        listing.transactions().stream()
                .flatMap(open -> open.firstOffsets().keySet().stream())
                .distinct()
                .forEach(partition -> listing.blocking(partition)
                        .filter(open -> open.state() == UnfinishedTransaction.State.HANGING
                                || open.ageMs() == null
                                || open.ageMs() >= MIN_AGE_MS)
                        .ifPresent(open -> earliest.put(partition, open)));
    }

    static BlockingTransactions read(
            Client client, List<MetadataResponseTopic> topics, Collection<TopicPartition> partitions) {
        return new BlockingTransactions(
                new TransactionAdmin(client).knowing(topics).in(partitions));
    }

    /** Null if the leader has not told it. */
    Long lastStable(TopicPartition partition) {
        return listing.lastStable().get(partition);
    }

    List<String> unchecked() {
        return listing.unchecked();
    }

    /** Those that a group at these offsets has reached come first. */
    List<Blocker> ahead(Map<TopicPartition, Long> positions) {
        var found = new IdentityHashMap<UnfinishedTransaction, SortedMap<TopicPartition, Long>>();
        positions.forEach((partition, position) -> {
            var open = earliest.get(partition);
            if (open != null && position <= open.firstOffsets().get(partition)) {
                found.computeIfAbsent(open, any -> new TreeMap<>())
                        .put(partition, open.firstOffsets().get(partition));
            }
        });
        return found.entrySet().stream()
                .map(each -> new Blocker(each.getKey(), each.getValue(), isReached(each.getValue(), positions)))
                .sorted(Comparator.comparing((Blocker blocker) -> !blocker.isReached)
                        .thenComparing(blocker -> blocker.firstOffsets.firstKey()))
                .toList();
    }

    /** A consumer that commits after each record stays before the marker of the previous transaction. */
    private static boolean isReached(Map<TopicPartition, Long> firstOffsets, Map<TopicPartition, Long> positions) {
        return firstOffsets.entrySet().stream()
                .anyMatch(first -> positions.get(first.getKey()) + 1 >= first.getValue());
    }
}
