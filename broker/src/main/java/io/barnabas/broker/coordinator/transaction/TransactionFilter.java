package io.barnabas.broker.coordinator.transaction;

import java.util.Set;

/**
 * Selects the transactional ids that ListTransactions returns. An empty filter selects all of them.
 *
 * @param filtersStates whether to select only ids in one of {@code states}. If that list is empty, none is selected
 * @param longerThanMs leaves out transactions that began less than this time ago; negative to leave out none
 */
public record TransactionFilter(
        boolean filtersStates, Set<TransactionState> states, Set<Long> producerIds, long longerThanMs) {

    boolean passes(TransactionalId id, long nowMs) {
        return (!filtersStates || states.contains(id.state()))
                && (producerIds.isEmpty() || producerIds.contains(id.producerId()))
                && (longerThanMs < 0 || nowMs - id.startedMs() > longerThanMs);
    }
}
