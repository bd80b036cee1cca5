package io.barnabas.metadata.image;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

import io.barnabas.protocol.metadata.ClientQuotaRecord;

/**
 * Whom a quota is for: a user, a client id, both, or an address.
 *
 * @param names the name for each type that the entity has; a null name stands for the default of its type
 */
public record QuotaEntity(Map<String, String> names) {
    public static final String USER = "user";
    public static final String CLIENT_ID = "client-id";
    public static final String IP = "ip";

    public QuotaEntity {
        names = Collections.unmodifiableMap(new TreeMap<>(names));
    }

    /** An entity of one type; a null name stands for the default. */
    public static QuotaEntity of(String type, String name) {
        return new QuotaEntity(Collections.singletonMap(type, name));
    }

    /** An entity of a user and a client id; a null name stands for the default. */
    public static QuotaEntity ofUserAndClient(String user, String clientId) {
        var names = new TreeMap<String, String>();
        names.put(USER, user);
        names.put(CLIENT_ID, clientId);
        return new QuotaEntity(names);
    }

    public static QuotaEntity of(ClientQuotaRecord record) {
        var names = new TreeMap<String, String>();
        record.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
        return new QuotaEntity(names);
    }

    public boolean has(String type) {
        return names.containsKey(type);
    }

    /** The name for a type; null for the default, and if the entity does not have the type. */
    public String name(String type) {
        return names.get(type);
    }

    /**
     * A record for one quota of this entity, still without a value. Its types are sorted, as in Kafka's records: earlier
     * releases take another order for another entity.
     */
    public ClientQuotaRecord toRecord(String key) {
        List<ClientQuotaRecord.EntityData> parts = new ArrayList<>();
        names.forEach((type, name) ->
                parts.add(new ClientQuotaRecord.EntityData().entityType(type).entityName(name)));
        return new ClientQuotaRecord().entity(parts).key(key);
    }

    @Override
    public String toString() {
        var parts = new StringJoiner(" and ");
        names.forEach((type, name) -> parts.add(name == null ? "the default " + type : "the " + type + " " + name));
        return parts.toString();
    }
}
