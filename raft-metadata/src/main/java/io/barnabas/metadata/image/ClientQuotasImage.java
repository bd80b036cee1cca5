package io.barnabas.metadata.image;

import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.protocol.metadata.ClientQuotaRecord;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.TreePMap;

/** All client quotas. Immutable. */
public final class ClientQuotasImage {
    public static final String PRODUCER_BYTE_RATE = "producer_byte_rate";
    public static final String CONSUMER_BYTE_RATE = "consumer_byte_rate";
    public static final String REQUEST_PERCENTAGE = "request_percentage";
    public static final String CONTROLLER_MUTATION_RATE = "controller_mutation_rate";
    public static final String CONNECTION_CREATION_RATE = "connection_creation_rate";

    static final ClientQuotasImage EMPTY = new ClientQuotasImage(HashTreePMap.empty(), 0);

    private final HashPMap<QuotaEntity, Map<String, Double>> quotas;
    private final long heapBytes;

    private ClientQuotasImage(HashPMap<QuotaEntity, Map<String, Double>> quotas, long heapBytes) {
        this.quotas = quotas;
        this.heapBytes = heapBytes;
    }

    /** The {@link HeapWeight} of all quotas. */
    public long heapBytes() {
        return heapBytes;
    }

    /** The entities that have a quota, with their quotas by key. Unmodifiable. */
    public Map<QuotaEntity, Map<String, Double>> all() {
        return quotas;
    }

    /** The quotas of exactly this entity, by key; empty if it has none. Unmodifiable. */
    public Map<String, Double> of(QuotaEntity entity) {
        return quotas.getOrDefault(entity, Map.of());
    }

    ClientQuotasImage with(ClientQuotaRecord record) {
        var entity = QuotaEntity.of(record);
        if (record.remove() && !of(entity).containsKey(record.key())) {
            return this;
        }
        var values = TreePMap.<String, Double>empty().plusAll(of(entity));
        values = record.remove() ? values.minus(record.key()) : values.plus(record.key(), record.value());
        long growth = (values.size() - of(entity).size()) * HeapWeight.ofQuota(entity, record.key());
        return new ClientQuotasImage(
                values.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, values), heapBytes + growth);
    }

    Stream<ClientQuotaRecord> records() {
        return quotas.entrySet().stream().flatMap(entity -> entity.getValue().entrySet().stream()
                .map(quota -> entity.getKey().toRecord(quota.getKey()).value(quota.getValue())));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ClientQuotasImage that && quotas.equals(that.quotas);
    }

    @Override
    public int hashCode() {
        return quotas.hashCode();
    }
}
