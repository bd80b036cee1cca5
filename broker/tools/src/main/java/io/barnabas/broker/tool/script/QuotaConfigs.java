package io.barnabas.broker.tool.script;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.text.Escapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeClientQuotasRequest;
import io.barnabas.protocol.message.DescribeClientQuotasResponse;
import io.barnabas.protocol.message.DescribeClientQuotasResponse.EntryData;

/** {@code kafka-configs.sh} for users, clients and IP addresses. The broker checks the names of the quotas. */
final class QuotaConfigs {
    private static final byte EXACT_NAME = 0;
    private static final byte DEFAULT_NAME = 1;
    private static final byte ANY_NAME = 2;

    private final Client client;
    private final List<ConfigEntity> entities;

    QuotaConfigs(Client client, List<ConfigEntity> entities) {
        this.client = client;
        this.entities = entities;
    }

    private boolean mayHaveCredentials() {
        return entities.size() == 1
                && entities.get(0).type() == ConfigEntity.Type.USER
                && !entities.get(0).isDefault();
    }

    void describe(PrintStream out) {
        // As in Kafka, hash tables decide the order of the lines and of the values.
        var entries = entries();
        Map<List<Map<String, String>>, EntryData> byEntity = new HashMap<>(entries.size());
        for (var entry : entries) {
            Map<String, String> names = new HashMap<>();
            entry.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
            byEntity.put(List.of(names), entry);
        }
        byEntity.forEach((key, entry) -> {
            Map<String, Double> values = new HashMap<>(entry.values().size());
            entry.values().forEach(value -> values.put(value.key(), value.value()));
            out.println("Quota configs for " + title(key.get(0)) + " are "
                    + values.entrySet().stream().map(String::valueOf).collect(Collectors.joining(", ")));
        });
        if (mayHaveCredentials()) {
            new ScramCredentials(client).describe(entities.get(0).name(), out);
        }
    }

    private static String title(Map<String, String> names) {
        return Stream.of("user", "client-id", "ip")
                .filter(names::containsKey)
                .map(type -> {
                    String kind = type.equals("user") ? "user-principal" : type;
                    return names.get(type) == null
                            ? "the default " + kind
                            : kind + " '" + Escapes.name(names.get(type)) + "'";
                })
                .collect(Collectors.joining(", "));
    }

    private List<EntryData> entries() {
        var request = new DescribeClientQuotasRequest().strict(true);
        entities.forEach(entity -> request.components()
                .add(new DescribeClientQuotasRequest.ComponentData()
                        .entityType(type(entity))
                        .matchType(entity.name().isEmpty() ? ANY_NAME : entity.isDefault() ? DEFAULT_NAME : EXACT_NAME)
                        .match(name(entity))));
        DescribeClientQuotasResponse response = client.ask(request);
        Client.check(response.errorCode(), response.errorMessage());
        return response.entries();
    }

    private static String type(ConfigEntity entity) {
        return entity.type() == ConfigEntity.Type.CLIENT
                ? "client-id"
                : entity.type().singular();
    }

    private static String name(ConfigEntity entity) {
        return entity.isDefault() ? null : entity.name().orElse(null);
    }

    /** Sets keys, and deletes those whose value is null. */
    void alter(Map<String, String> changes) {
        if (changes.keySet().stream().noneMatch(ScramCredentials::isMechanism)) {
            alterQuotas(changes);
        } else if (mayHaveCredentials() && changes.keySet().stream().allMatch(ScramCredentials::isMechanism)) {
            new ScramCredentials(client).alter(entities.get(0).name().orElseThrow(), changes);
        } else {
            throw new UsageException(
                    "SCRAM credentials belong to one user, and cannot be changed together with quotas.");
        }
    }

    private void alterQuotas(Map<String, String> changes) {
        if (!client.supports(ApiKey.ALTER_CLIENT_QUOTAS, 0)) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION, "The node does not support ALTER_CLIENT_QUOTAS: it has no quotas.");
        }
        Set<String> existing = entries().stream()
                .flatMap(found -> found.values().stream())
                .map(value -> value.key())
                .collect(Collectors.toSet());
        var entry = new AlterClientQuotasRequest.EntryData();
        entities.forEach(entity -> entry.entity()
                .add(new AlterClientQuotasRequest.EntityData()
                        .entityType(type(entity))
                        .entityName(name(entity))));
        changes.forEach((key, value) -> {
            if (value == null && !existing.contains(key)) {
                throw new ApiException(ErrorCode.INVALID_CONFIG, "There is no quota " + key + " to delete.");
            }
            var change = new AlterClientQuotasRequest.OpData().key(key);
            entry.ops().add(value == null ? change.remove(true) : change.value(number(key, value)));
        });
        AlterClientQuotasResponse response = client.ask(new AlterClientQuotasRequest().entries(List.of(entry)));
        response.entries().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
    }

    private static double number(String key, String value) {
        try {
            return Double.parseDouble(value);
        } catch (NumberFormatException e) {
            throw new UsageException("The quota " + key + " must be a number.");
        }
    }
}
