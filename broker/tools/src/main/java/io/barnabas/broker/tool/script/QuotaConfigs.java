package io.barnabas.broker.tool.script;

import java.io.PrintStream;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.QuotaAdmin;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** {@code kafka-configs.sh} for users, clients and IP addresses. The broker checks the names of the quotas. */
final class QuotaConfigs {
    private final Client client;
    private final QuotaAdmin admin;
    private final List<ConfigEntity> entities;
    private final List<QuotaAdmin.Part> parts;

    QuotaConfigs(Client client, List<ConfigEntity> entities) {
        this.client = client;
        this.entities = entities;
        admin = new QuotaAdmin(client);
        parts = entities.stream()
                .map(entity -> new QuotaAdmin.Part(type(entity), entity.name()))
                .toList();
    }

    private static String type(ConfigEntity entity) {
        return entity.type() == ConfigEntity.Type.CLIENT
                ? QuotaAdmin.CLIENT_ID
                : entity.type().singular();
    }

    private boolean mayHaveCredentials() {
        return entities.size() == 1
                && entities.get(0).type() == ConfigEntity.Type.USER
                && !entities.get(0).isDefault();
    }

    void describe(PrintStream out) {
        // As in Kafka, hash tables decide the order of the lines and of the values.
        var found = admin.describe(parts, true);
        Map<List<Map<String, String>>, QuotaAdmin.Quotas> byEntity = new HashMap<>(found.size());
        found.forEach(quotas -> byEntity.put(List.of(quotas.names()), quotas));
        for (var quotas : byEntity.values()) {
            out.println("Quota configs for " + title(quotas.names()) + " are "
                    + quotas.values().entrySet().stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
        if (mayHaveCredentials()) {
            new ScramCredentials(client).describe(entities.get(0).name(), out);
        }
    }

    private static String title(Map<String, String> names) {
        return Stream.of(QuotaAdmin.USER, QuotaAdmin.CLIENT_ID, QuotaAdmin.IP)
                .filter(names::containsKey)
                .map(type -> {
                    String kind = type.equals(QuotaAdmin.USER) ? "user-principal" : type;
                    return names.get(type) == null
                            ? "the default " + kind
                            : kind + " '" + TerminalEscapes.name(names.get(type)) + "'";
                })
                .collect(Collectors.joining(", "));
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
        Set<String> existing = !changes.containsValue(null)
                ? Set.of()
                : admin.describe(parts, true).stream()
                        .flatMap(quotas -> quotas.values().keySet().stream())
                        .collect(Collectors.toSet());
        Map<String, Double> numbers = new LinkedHashMap<>();
        changes.forEach((key, value) -> {
            if (value == null && !existing.contains(key)) {
                throw new ApiException(ErrorCode.INVALID_CONFIG, "There is no quota " + key + " to delete.");
            }
            numbers.put(key, value == null ? null : number(key, value));
        });
        admin.alter(parts, numbers);
    }

    private static Double number(String key, String value) {
        try {
            return Double.valueOf(value);
        } catch (NumberFormatException e) {
            throw new UsageException("The quota " + key + " must be a number.");
        }
    }
}
