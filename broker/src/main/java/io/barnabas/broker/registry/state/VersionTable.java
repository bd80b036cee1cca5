package io.barnabas.broker.registry.state;

import java.util.List;
import java.util.Objects;
import java.util.UUID;

import org.pcollections.TreePMap;

/** The live and soft-deleted versions, with their indexes. */
record VersionTable(
        TreePMap<QualifiedSubject, TreePMap<Integer, StoredVersion>> bySubject,
        VersionIndex<RegistryKey> byId,
        VersionIndex<UUID> byGuid,
        VersionIndex<UUID> byFingerprint,
        VersionIndex<Long> byVocabulary,
        VersionIndex<RegistryKey> byReference,
        int size) {
    static final VersionTable EMPTY = new VersionTable(
            TreePMap.empty(),
            new VersionIndex<>(version -> List.of(version.idKey())),
            new VersionIndex<>(version -> List.of(version.guid())),
            new VersionIndex<>(version -> List.of(version.fingerprint())),
            new VersionIndex<>(version -> List.of(version.vocabulary())),
            new VersionIndex<>(VersionTable::referencedKeys),
            0);

    private static List<RegistryKey> referencedKeys(StoredVersion version) {
        return version.content().references().stream()
                .map(reference ->
                        RegistryKey.ofVersion(version.subject().resolve(reference.subject()), reference.version()))
                .toList();
    }

    TreePMap<Integer, StoredVersion> of(QualifiedSubject subject) {
        var versions = bySubject.get(subject);
        return versions == null ? TreePMap.empty() : versions;
    }

    /** Null removes the version. */
    VersionTable with(RegistryKey key, StoredVersion after) {
        var versions = of(key.subject());
        var before = versions.get(key.number());
        if (Objects.equals(before, after)) {
            return this;
        }
        var changed = after == null ? versions.minus(key.number()) : versions.plus(key.number(), after);
        return new VersionTable(
                changed.isEmpty() ? bySubject.minus(key.subject()) : bySubject.plus(key.subject(), changed),
                byId.replace(before, after),
                byGuid.replace(before, after),
                byFingerprint.replace(before, after),
                byVocabulary.replace(before, after),
                byReference.replace(before, after),
                size + changed.size() - versions.size());
    }
}
