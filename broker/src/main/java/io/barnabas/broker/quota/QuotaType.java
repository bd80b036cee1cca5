package io.barnabas.broker.quota;

import io.barnabas.metadata.image.ClientQuotasImage;

/** The quotas of users and client ids. */
public enum QuotaType {
    PRODUCE(ClientQuotasImage.PRODUCER_BYTE_RATE),
    FETCH(ClientQuotasImage.CONSUMER_BYTE_RATE),
    REQUEST(ClientQuotasImage.REQUEST_PERCENTAGE),
    MUTATION(ClientQuotasImage.CONTROLLER_MUTATION_RATE);

    private final String key;

    QuotaType(String key) {
        this.key = key;
    }

    /** The name that AlterClientQuotas uses. */
    public String key() {
        return key;
    }
}
