package io.barnabas.broker.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.DescribeClientQuotasRequest;
import io.barnabas.protocol.message.DescribeClientQuotasResponse;

/** Reads and changes the quotas of many entities. An entity has the name of each part by type; null for the default. */
public record BulkQuotaAdmin(Client client) {
    public Map<SortedMap<String, String>, Map<String, Double>> all() {
        DescribeClientQuotasResponse response = client.ask(new DescribeClientQuotasRequest());
        Client.check(response.errorCode(), response.errorMessage());
        Map<SortedMap<String, String>, Map<String, Double>> quotas = new LinkedHashMap<>();
        Stream.ofNullable(response.entries()).flatMap(List::stream).forEach(entry -> {
            SortedMap<String, String> entity = new TreeMap<>();
            entry.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
            var values = quotas.computeIfAbsent(entity, first -> new LinkedHashMap<>());
            entry.values().forEach(value -> values.put(value.key(), value.value()));
        });
        return quotas;
    }

    /** Sets quotas, and removes those whose value is null. The caller checks the error of each entity. */
    public Map<SortedMap<String, String>, AlterClientQuotasResponse.EntryData> alter(
            Map<SortedMap<String, String>, Map<String, Double>> changes) {
        var request = new AlterClientQuotasRequest();
        changes.forEach((entity, values) -> {
            var entry = new AlterClientQuotasRequest.EntryData();
            entity.forEach((type, name) -> entry.entity()
                    .add(new AlterClientQuotasRequest.EntityData()
                            .entityType(type)
                            .entityName(name)));
            values.forEach((key, value) -> {
                var change = new AlterClientQuotasRequest.OpData().key(key);
                entry.ops().add(value == null ? change.remove(true) : change.value(value));
            });
            request.entries().add(entry);
        });
        Map<SortedMap<String, String>, AlterClientQuotasResponse.EntryData> results = new LinkedHashMap<>();
        for (var result : client.<AlterClientQuotasResponse>ask(request).entries()) {
            SortedMap<String, String> entity = new TreeMap<>();
            result.entity().forEach(part -> entity.put(part.entityType(), part.entityName()));
            results.put(entity, result);
        }
        return results;
    }
}
