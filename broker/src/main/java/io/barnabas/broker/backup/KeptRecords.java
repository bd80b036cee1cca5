package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.tier.BackupData.BackupTopic;
import io.barnabas.protocol.tier.BackupName;

/**
 * Tells records that a cluster has deleted from those that its store has lost. The cluster keeps all that its newest
 * backup has.
 *
 * @param startOffsets those of the newest backup
 */
record KeptRecords(Map<PartitionId, Long> startOffsets) {
    private static final Set<String> RETENTION_KEYS = Set.of("retention.ms", "retention.bytes");

    /** Those of the cluster that has made a backup. Blocks. */
    static KeptRecords of(BackupStore store, BackupName backup) throws IOException {
        var newest = store.list().stream()
                .filter(each -> each.name().cluster().equals(backup.cluster()))
                .max(Comparator.comparingLong(each -> each.name().timeMs()))
                .orElseThrow(() -> BackupFailures.refusal("The backup " + backup.key() + " was deleted meanwhile."));
        var startOffsets = new HashMap<PartitionId, Long>();
        for (var topic : store.read(newest).topics()) {
            topic.pointers()
                    .forEach(pointer -> startOffsets.put(
                            new PartitionId(topic.topicId(), pointer.partitionId()), pointer.startOffset()));
        }
        return new KeptRecords(startOffsets);
    }

    /** Whether the cluster may have deleted the records of a partition before an offset. */
    boolean mayHaveDeleted(BackupTopic topic, int partition, long beforeOffset) {
        var start = startOffsets.get(new PartitionId(topic.topicId(), partition));
        // Of a topic that is gone, only the configs tell.
        return start != null
                ? beforeOffset <= start
                : topic.configs().stream()
                        .anyMatch(config -> RETENTION_KEYS.contains(config.name())
                                && !config.value().startsWith("-"));
    }
}
