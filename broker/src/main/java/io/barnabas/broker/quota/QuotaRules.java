package io.barnabas.broker.quota;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.metadata.image.QuotaEntity;

/** The quotas of one type, arranged to find the one that applies to a client. Immutable. */
final class QuotaRules {
    // In all of these maps, the key null stands for the default.
    private final Map<String, Map<String, Rule>> ofPairs = new HashMap<>();
    private final Map<String, Rule> ofUsers = new HashMap<>();
    private final Map<String, Rule> ofClientIds = new HashMap<>();

    /**
     * A quota, and who shares it.
     *
     * @param perUser whether each user has its own
     * @param perClientId whether each client id has its own
     * @param forAnyClientId whether it is a default for client ids, of which clients can invent any number
     */
    record Rule(double limit, boolean perUser, boolean perClientId, boolean forAnyClientId) {}

    QuotaRules(QuotaType type, Map<QuotaEntity, Map<String, Double>> quotas) {
        quotas.forEach((entity, values) -> {
            Double limit = values.get(type.key());
            if (limit != null && limit > 0) {
                add(entity, limit);
            }
        });
    }

    private void add(QuotaEntity entity, double limit) {
        boolean perUser = entity.has(QuotaEntity.USER);
        boolean perClientId = entity.has(QuotaEntity.CLIENT_ID);
        var user = entity.name(QuotaEntity.USER);
        var clientId = entity.name(QuotaEntity.CLIENT_ID);
        var rule = new Rule(limit, perUser, perClientId, perClientId && clientId == null);
        if (perUser && perClientId) {
            ofPairs.computeIfAbsent(user, name -> new HashMap<>()).put(clientId, rule);
        } else if (perUser) {
            ofUsers.put(user, rule);
        } else if (perClientId) {
            ofClientIds.put(clientId, rule);
        }
    }

    boolean isEmpty() {
        return ofPairs.isEmpty() && ofUsers.isEmpty() && ofClientIds.isEmpty();
    }

    /** The rule with the highest precedence; null if none applies. */
    Rule find(String user, String clientId) {
        var rule = ofUser(user, clientId);
        if (rule == null) {
            rule = ofUser(null, clientId);
        }
        return rule != null ? rule : ofClientId(ofClientIds, clientId);
    }

    private Rule ofUser(String user, String clientId) {
        var rule = ofClientId(ofPairs.get(user), clientId);
        return rule != null ? rule : ofUsers.get(user);
    }

    /** As in Kafka, a client without an id does not get the default of client ids. */
    private static Rule ofClientId(Map<String, Rule> rules, String clientId) {
        if (rules == null || clientId.isEmpty()) {
            return null;
        }
        var rule = rules.get(clientId);
        return rule != null ? rule : rules.get(null);
    }
}
