package io.barnabas.broker.registry.state;

import java.util.Arrays;
import java.util.Optional;

/**
 * What the key of a record means, however it is spelled.
 *
 * @param number the version of a SCHEMA, the id of a PINNED_ID, and otherwise 0
 */
public record RegistryKey(KeyType type, QualifiedSubject subject, int number) implements Comparable<RegistryKey> {
    /** The last three are ours. They are written as NOOP with further fields, because other types stop Confluent's reader. */
    public enum KeyType {
        SCHEMA,
        CONFIG,
        MODE,
        DELETE_SUBJECT,
        CLEAR_SUBJECT,
        CONTEXT,
        /** The highest id that a context has given out. */
        HIGHEST_ID,
        /** No context gives out an id up to this one, even if it does not exist yet. */
        ID_FLOOR,
        /** The fingerprint of the schema that an id means, for when the versions no longer tell. */
        PINNED_ID;

        public RegistryKey of(QualifiedSubject subject) {
            return new RegistryKey(this, subject, 0);
        }
    }

    static final RegistryKey ID_FLOOR = KeyType.ID_FLOOR.of(QualifiedSubject.DEFAULTS);

    private static final String OWN_TYPE = "barnabas";

    public static RegistryKey ofVersion(QualifiedSubject subject, int version) {
        return new RegistryKey(KeyType.SCHEMA, subject, version);
    }

    static RegistryKey ofId(String context, int id) {
        return new RegistryKey(KeyType.PINNED_ID, QualifiedSubject.ofContext(context), id);
    }

    /** Empty for a type that is not part of the image. */
    static Optional<RegistryKey> read(JsonFields key) {
        var name = key.text("keytype").equals("NOOP") ? key.text(OWN_TYPE, "") : key.text("keytype");
        return Arrays.stream(KeyType.values())
                .filter(type -> type.name().equals(name))
                .findAny()
                .map(type -> switch (type) {
                    case SCHEMA -> ofVersion(QualifiedSubject.parse(key.text("subject")), key.integer("version"));
                    case CONFIG, MODE, DELETE_SUBJECT, CLEAR_SUBJECT ->
                        type.of(QualifiedSubject.parse(key.text("subject", "")));
                    case CONTEXT, HIGHEST_ID -> type.of(QualifiedSubject.ofContext(key.text("context")));
                    case ID_FLOOR -> ID_FLOOR;
                    case PINNED_ID -> ofId(key.text("context"), key.integer("id"));
                });
    }

    /** The fields that the key and its value have in common. */
    JsonFields fields() {
        var none = JsonFields.EMPTY;
        return switch (type) {
            case SCHEMA -> none.with("subject", subject.toString()).with("version", number);
            case CONFIG, MODE, DELETE_SUBJECT, CLEAR_SUBJECT ->
                subject.equals(QualifiedSubject.DEFAULTS) ? none : none.with("subject", subject.toString());
            case CONTEXT -> none.with("tenant", "default").with("context", subject.context());
            case HIGHEST_ID -> none.with("context", subject.context());
            case ID_FLOOR -> none;
            case PINNED_ID -> none.with("context", subject.context()).with("id", number);
        };
    }

    /** Confluent's spelling, so that compaction takes its records and ours for the same key. */
    String spelling() {
        var start =
                switch (type) {
                    case HIGHEST_ID, ID_FLOOR, PINNED_ID ->
                        JsonFields.EMPTY.with("keytype", "NOOP").with(OWN_TYPE, type.name());
                    default -> JsonFields.EMPTY.with("keytype", type.name());
                };
        return start.withAll(fields())
                .with("magic", type == KeyType.SCHEMA ? 1 : 0)
                .toString();
    }

    /** A record with this key, which counts for the share of the heap of an owner. */
    public RegistryRecord record(JsonFields value, int owner) {
        return new RegistryRecord(
                spelling(),
                fields().withAll(value)
                        .with(StoredEntry.OWNER, owner == 0 ? null : owner)
                        .toString());
    }

    @Override
    public int compareTo(RegistryKey other) {
        int order = type != other.type ? type.compareTo(other.type) : subject.compareTo(other.subject);
        return order != 0 ? order : Integer.compare(number, other.number);
    }
}
