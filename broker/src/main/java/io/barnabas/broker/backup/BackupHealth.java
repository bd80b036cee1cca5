package io.barnabas.broker.backup;

import io.barnabas.broker.tier.LeftOutTopics;
import io.barnabas.broker.tier.TierManager;
import io.barnabas.metadata.image.BackupOnlyTiering;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/** Tells the doctor about the backups, from the metadata alone: the store may be what fails. */
public final class BackupHealth {
    private BackupHealth() {}

    public static void report(TierManager tiers, NodeHealth health) {
        var settings = tiers.context().config().get();
        if (settings.url().isEmpty()) {
            return;
        }

        var image = tiers.context().image().get();
        var leftOut = LeftOutTopics.of(tiers.context()).names().stream().filter(topic -> !hasOptedOut(image, topic));
        health.backupIntervalMs(settings.config().longValue(BackupSchedule.INTERVAL_KEY))
                .hasTieredTopics(image.tiers().pointerCount() > 0)
                .isBackupIncomplete(image.tiers()
                        .newestBackup()
                        .filter(newest -> !newest.isComplete())
                        .isPresent())
                .backupHasUsers(BackupSchedule.withUsers(image))
                .backsUpAllTopics(settings.config().booleanValue(BackupOnlyTiering.ALL_TOPICS_KEY))
                .backupNeedsUpgrade(!BarnabasVersion.TIERED_STORAGE.isEnabled(image))
                .retention(tiers.retention().report(image.tiers().layout().isPresent()))
                .topicsWithoutBackup(leftOut.toList());
        tiers.newestBackupMs().ifPresent(health::completeBackupMs);
    }

    private static boolean hasOptedOut(MetadataImage image, String topic) {
        return image.configs()
                .of(ResourceType.TOPIC, topic)
                .getOrDefault("remote.storage.enable", "")
                .trim()
                .equalsIgnoreCase("false");
    }
}
