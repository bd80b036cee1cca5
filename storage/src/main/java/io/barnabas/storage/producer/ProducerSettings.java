package io.barnabas.storage.producer;

import io.barnabas.storage.runtime.StatePool;

/**
 * Settings of the broker for all ledgers. The first two can change while the broker runs.
 *
 * @param pool limits the producers of all logs together; null for no limit
 */
public record ProducerSettings(int idExpirationMs, boolean verifiesTransactions, StatePool pool) {
    public static final ProducerSettings DEFAULT = new ProducerSettings(86_400_000, true);

    public ProducerSettings(int idExpirationMs, boolean verifiesTransactions) {
        this(idExpirationMs, verifiesTransactions, null);
    }
}
