package io.barnabas.metadata.controller.security;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.metadata.controller.decision.ChangeNote;
import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.controller.limits.SecurityLimits;
import io.barnabas.metadata.controller.limits.SettingsRoom;
import io.barnabas.metadata.image.ClientQuotasImage;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterClientQuotasRequest.OpData;
import io.barnabas.protocol.message.AlterClientQuotasResponse;
import io.barnabas.protocol.metadata.ClientQuotaRecord;

import static io.barnabas.metadata.image.ClientQuotasImage.CONNECTION_CREATION_RATE;
import static io.barnabas.metadata.image.ClientQuotasImage.CONSUMER_BYTE_RATE;
import static io.barnabas.metadata.image.ClientQuotasImage.CONTROLLER_MUTATION_RATE;
import static io.barnabas.metadata.image.ClientQuotasImage.PRODUCER_BYTE_RATE;
import static io.barnabas.metadata.image.ClientQuotasImage.REQUEST_PERCENTAGE;

/** Decides one AlterClientQuotas request. The changes of an entity are made together or not at all. */
public final class ClientQuotasDecider {
    private static final Set<String> TYPES = Set.of(QuotaEntity.USER, QuotaEntity.CLIENT_ID, QuotaEntity.IP);
    private static final Set<String> KEYS_OF_CLIENTS =
            Set.of(PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE, REQUEST_PERCENTAGE, CONTROLLER_MUTATION_RATE);
    /** Kafka takes a value as a whole number if it exceeds one by no more than this. */
    private static final double TOLERANCE = 1e-6;

    private static final Refusal ACCEPTED = new Refusal(ErrorCode.NONE, null);

    private final ClientQuotasImage quotas;
    private final Set<String> knownHosts;
    private final Map<QuotaEntity, Refusal> outcomes = new LinkedHashMap<>();
    private final List<ClientQuotaRecord> records = new ArrayList<>();
    private final SettingsRoom room;
    private final ChangeNote note;
    private int entities;

    private ClientQuotasDecider(ClientQuotasImage quotas, String requester, Set<String> knownHosts, SettingsRoom room) {
        this.quotas = quotas;
        this.knownHosts = knownHosts;
        this.room = room;
        note = new ChangeNote(requester);
        entities = quotas.all().size();
    }

    /**
     * Decides the request.
     *
     * @param knownHosts the names of the request's {@code ip} entities that are addresses or could be resolved
     */
    public static Decision<AlterClientQuotasResponse> alter(
            MetadataImage image,
            AlterClientQuotasRequest request,
            String requester,
            Set<String> knownHosts,
            SettingsRoom room) {
        var decider = new ClientQuotasDecider(image.clientQuotas(), requester, knownHosts, room);
        request.entries().forEach(decider::alter);
        if (decider.records.size() > Decision.MAX_RECORDS) {
            decider.outcomes.replaceAll((entity, outcome) -> SecurityLimits.TOO_MANY_CHANGES);
            return Decision.nothing(decider.response());
        }
        return request.validateOnly()
                ? Decision.nothing(decider.response())
                : new Decision<>(decider.records, decider.response(), decider.note.line());
    }

    private void alter(AlterClientQuotasRequest.EntryData entry) {
        var names = new HashMap<String, String>();
        entry.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
        var entity = new QuotaEntity(names);
        var flaw = flaw(entity, entry.ops());
        outcomes.put(entity, flaw == null ? change(entity, entry.ops()) : Refusal.invalidRequest(flaw));
    }

    private Refusal change(QuotaEntity entity, List<OpData> ops) {
        var current = quotas.of(entity);
        if (current.isEmpty() && !ops.stream().allMatch(OpData::remove)) {
            if (entity.names().values().stream().anyMatch(SecurityLimits::isTooLong)) {
                return Refusal.invalidRequest(SecurityLimits.tooLong("The name of an entity"));
            } else if (++entities > SecurityLimits.MAX_QUOTA_ENTITIES) {
                return SecurityLimits.full(SecurityLimits.MAX_QUOTA_ENTITIES, "entities with quotas");
            }
        }
        var full = room.addOfCluster(ops.stream()
                .filter(op -> op.remove() == current.containsKey(op.key()))
                .mapToLong(op -> (op.remove() ? -1 : 1) * HeapWeight.ofQuota(entity, op.key()))
                .sum());
        if (full != null) {
            return full;
        }
        for (var op : ops) {
            if (op.remove() && current.containsKey(op.key())) {
                records.add(entity.toRecord(op.key()).remove(true));
                note.add("removed the quota " + op.key() + " of " + entity);
            } else if (!op.remove() && !Double.valueOf(op.value()).equals(current.get(op.key()))) {
                records.add(entity.toRecord(op.key()).value(op.value()));
                note.add("set the quota " + op.key() + " of " + entity + " to " + op.value());
            }
        }
        return ACCEPTED;
    }

    private String flaw(QuotaEntity entity, List<OpData> ops) {
        var keys = new HashSet<String>();
        if (outcomes.containsKey(entity) || !ops.stream().allMatch(op -> keys.add(op.key()))) {
            return "Ignoring duplicate entity ClientQuotaEntity(entries=" + entity.names() + ")";
        }
        var flaw = flawOfEntity(entity);
        for (var op : ops) {
            if (flaw == null && !op.remove()) {
                flaw = flawOfQuota(entity, op.key(), op.value());
            }
        }
        return flaw;
    }

    private String flawOfEntity(QuotaEntity entity) {
        if (entity.names().isEmpty()) {
            return "Invalid empty client quota entity";
        }
        for (var part : entity.names().entrySet()) {
            if (!TYPES.contains(part.getKey())) {
                return "Unhandled client quota entity type: " + part.getKey();
            } else if (part.getValue() != null && part.getValue().isEmpty()) {
                return "Empty " + part.getKey() + " not supported";
            }
        }
        if (entity.has(QuotaEntity.IP) && entity.names().size() > 1) {
            // The missing blank is Kafka's.
            return "Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId";
        }
        // The quota of a host that no longer resolves must remain removable.
        var host = entity.name(QuotaEntity.IP);
        return host == null || knownHosts.contains(host) || !quotas.of(entity).isEmpty()
                ? null
                : host + " is not a valid IP or resolvable host.";
    }

    private static String flawOfQuota(QuotaEntity entity, String key, double value) {
        if (!(entity.has(QuotaEntity.IP) ? key.equals(CONNECTION_CREATION_RATE) : KEYS_OF_CLIENTS.contains(key))) {
            return "Invalid configuration key " + key;
        } else if (!Double.isFinite(value)) {
            return "Quota " + key + " must be a finite number";
        } else if (value <= 0) {
            return "Quota " + key + " must be greater than 0";
        }
        return switch (key) {
            case CONNECTION_CREATION_RATE -> flawOfWholeNumber(key, value, Integer.MAX_VALUE, "an INT");
            case PRODUCER_BYTE_RATE, CONSUMER_BYTE_RATE ->
                flawOfWholeNumber(key, value, (double) Long.MAX_VALUE, "a LONG");
            default -> null;
        };
    }

    private static String flawOfWholeNumber(String key, double value, double highest, String type) {
        if (value > highest) {
            return "Proposed value for " + key + " is too large for " + type + ".";
        }
        return value % 1 > TOLERANCE ? key + " cannot be a fractional value." : null;
    }

    private AlterClientQuotasResponse response() {
        var response = new AlterClientQuotasResponse();
        outcomes.forEach((entity, outcome) -> {
            var entry = new AlterClientQuotasResponse.EntryData()
                    .errorCode(outcome.error().code())
                    .errorMessage(outcome.message());
            entity.names().forEach((type, name) -> entry.entity()
                    .add(new AlterClientQuotasResponse.EntityData()
                            .entityType(type)
                            .entityName(name)));
            response.entries().add(entry);
        });
        return response;
    }
}
