package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.schema.SchemaTopic;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.StoreLayout;

/**
 * Keeps a restored registry from giving out an id again. It counts more gaps than any later backup or earlier restore
 * knows of, and further ones for the registrations that only later backups have. The methods block.
 */
record RestoredSchemaIds(BackupContext context, BackupName name, BackupData backup, List<PlannedTopic> topics) {
    /** One would not do: unclean elections or a take-over may have left gaps after the last backup. */
    private static final int NEW_GAPS = 3 * SchemaTopic.GAPS_AFTER_MOVE;

    /** Returns the count of gaps that the cluster needs, or 0 if the restore does not concern its registry. */
    int plan(MetadataImage image, RestoreFindings findings) throws IOException {
        if (topics.stream().noneMatch(PlannedTopic::isNew)) {
            return 0;
        }
        boolean isOwn = name.cluster().equals(image.tiers().storeName());
        var existing = image.topics().byName(SchemaTopic.NAME);
        if (existing != null) {
            if (!isOwn && endOffset(backup) > 0 && image.tiers().origin(existing.id()) == null) {
                findings.note(
                        "This cluster has its own _schemas, where the ids in restored records may mean other schemas.");
            }
            return 0;
        }
        boolean hasSchemas = topics.stream()
                .anyMatch(topic -> isSchemas(topic) && topic.saved().name().equals(topic.name()));
        if (!hasSchemas && endOffset(backup) > 0) {
            findings.note(
                    "Without the backup's topic _schemas, records that have the id of a schema cannot be decoded.");
        }
        boolean isServed = !context.config().schemaRegistryListeners().isEmpty();
        if (!usedRegistry(backup) && !image.schemaTopic().wasUsed() && !(isServed && (hasSchemas || !isOwn))) {
            // Such a cluster keeps its feature level. If it uses the registry later, that begins with a gap.
            return 0;
        }
        findings.note("The built-in schema registry will skip at least " + NEW_GAPS * SchemaTopic.IDS_PER_GAP
                + " ids, because clients may remember some from after the backup.");
        boolean isIntact = hasSchemas && findings.losses().stream().noneMatch(loss -> isSchemas(loss.topic()));
        return NEW_GAPS + Math.max(image.schemaTopic().gaps(), knownGaps(isIntact ? endOffset(backup) : 0));
    }

    private int knownGaps(long restoredEnd) throws IOException {
        var byCluster = new SchemaGapNotes(context.tier().store()).read();
        byCluster.putIfAbsent(name.layout(), 0);
        int gaps = Math.max(Collections.max(byCluster.values()), backup.schemaGaps());
        long end = endOffset(backup);
        for (var cluster : byCluster.keySet()) {
            var newest = newestOf(cluster);
            gaps = Math.max(gaps, newest.schemaGaps());
            end = Math.max(end, endOffset(newest));
        }
        // Each new id has taken at least one offset.
        return Math.toIntExact(gaps + (end - restoredEnd + SchemaTopic.IDS_PER_GAP - 1) / SchemaTopic.IDS_PER_GAP);
    }

    /** An empty backup if the cluster has none that can be read. */
    private BackupData newestOf(StoreLayout cluster) throws IOException {
        var store = new BackupStore(context.tier().store());
        for (var stored :
                store.list(cluster).stream().sorted(BackupChoice.NEWEST_FIRST).toList()) {
            var intact = stored.name().equals(name) ? Optional.of(backup) : store.readIfIntact(stored);
            if (intact.isPresent()) {
                return intact.get();
            }
        }
        return new BackupData();
    }

    private static boolean usedRegistry(BackupData backup) {
        return !backup.schemaGapSeries().equals(Uuid.ZERO);
    }

    private static boolean isSchemas(PlannedTopic topic) {
        return topic.name().equals(SchemaTopic.NAME);
    }

    private static long endOffset(BackupData backup) {
        return backup.topics().stream()
                .filter(topic -> topic.name().equals(SchemaTopic.NAME))
                .flatMap(topic -> topic.pointers().stream())
                .mapToLong(BackupData.BackupPointer::endOffset)
                .sum();
    }
}
