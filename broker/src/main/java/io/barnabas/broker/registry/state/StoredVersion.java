package io.barnabas.broker.registry.state;

import java.util.Set;
import java.util.UUID;

/**
 * A version of a subject.
 *
 * @param deleted whether it is soft-deleted
 * @param fingerprint see {@link SchemaDigest#fingerprint}
 * @param vocabulary see {@link VocabularyHash}
 * @param rank among the versions that have one id, the lowest says what the id means
 */
public record StoredVersion(
        QualifiedSubject subject,
        int version,
        int id,
        SchemaContent content,
        boolean deleted,
        UUID guid,
        UUID fingerprint,
        long vocabulary,
        long rank) {
    static final Set<String> FIELDS =
            Set.of("subject", "version", "id", "schemaType", "references", "metadata", "ruleSet", "schema", "deleted");

    /** A version that is about to be written. */
    public static StoredVersion of(QualifiedSubject subject, int version, int id, SchemaContent content) {
        return read(RegistryKey.ofVersion(subject, version), content.toJson().with("id", id), Long.MAX_VALUE);
    }

    static StoredVersion read(RegistryKey key, JsonFields value, long offset) {
        var content = SchemaContent.read(value);
        return new StoredVersion(
                key.subject(),
                key.number(),
                value.integer("id"),
                content,
                value.flag("deleted"),
                SchemaDigest.stored(value.text("md5", "")).orElseGet(() -> SchemaDigest.guid(content)),
                SchemaDigest.fingerprint(content),
                VocabularyHash.of(value.text("schema")),
                offset);
    }

    public RegistryKey key() {
        return RegistryKey.ofVersion(subject, version);
    }

    public boolean isLive() {
        return !deleted;
    }

    RegistryKey idKey() {
        return RegistryKey.ofId(subject.context(), id);
    }

    StoredVersion with(boolean isDeleted, long otherRank) {
        return isDeleted == deleted && otherRank == rank
                ? this
                : new StoredVersion(subject, version, id, content, isDeleted, guid, fingerprint, vocabulary, otherRank);
    }

    /** The same schema, with its id and GUID, as another version. */
    public StoredVersion copyAs(QualifiedSubject otherSubject, int otherVersion) {
        return new StoredVersion(
                otherSubject, otherVersion, id, content, false, guid, fingerprint, vocabulary, Long.MAX_VALUE);
    }

    JsonFields toValue() {
        var value = JsonFields.EMPTY.with("id", id).withAll(content.toJson()).with("deleted", deleted);
        return content.type().equals(SchemaContent.AVRO) ? value.with("schemaType", null) : value;
    }
}
