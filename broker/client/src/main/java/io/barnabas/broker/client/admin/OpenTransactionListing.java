package io.barnabas.broker.client.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.protocol.TopicPartition;

/**
 * The open transactions of some partitions.
 *
 * @param transactions the oldest first
 * @param lastStable of each partition whose leader has answered
 * @param unchecked a sentence for each reason why the list may be incomplete
 */
public record OpenTransactionListing(
        List<UnfinishedTransaction> transactions, Map<TopicPartition, Long> lastStable, List<String> unchecked) {
    /** The transaction at which consumers with read_committed wait. */
    public Optional<UnfinishedTransaction> blocking(TopicPartition partition) {
        return transactions.stream()
                .filter(open -> open.firstOffsets().containsKey(partition))
                .min(Comparator.comparing(open -> open.firstOffsets().get(partition)));
    }
}
