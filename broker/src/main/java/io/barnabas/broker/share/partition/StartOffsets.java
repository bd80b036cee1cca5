package io.barnabas.broker.share.partition;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.partition.PartitionReads;

/** Applies {@code share.auto.offset.reset}. */
final class StartOffsets {
    private static final String BY_DURATION = "by_duration:";

    private StartOffsets() {}

    /** Where a group begins in a partition that is new to it. Any thread; never blocks. */
    static CompletionStage<Long> choose(Partition partition, String reset, ShareDiskThreads disks) {
        var log = partition.log();
        var view = log.view();
        var rule = reset.trim().toLowerCase(Locale.ROOT);
        if (!rule.startsWith(BY_DURATION)) {
            return CompletableFuture.completedFuture(
                    rule.equals("earliest") ? view.logStartOffset() : view.highWatermark());
        }
        long nowMs = partition.clock().nowMs();
        return CompletableFuture.completedFuture(partition)
                .thenComposeAsync(
                        same -> {
                            var age = Duration.parse(rule.substring(BY_DURATION.length()));
                            long sinceMs = age.compareTo(Duration.ofMillis(nowMs)) < 0 ? nowMs - age.toMillis() : 0;
                            try {
                                return PartitionReads.offsetForTimestamp(partition, sinceMs, 0)
                                        .thenApply(found -> found.offset() < 0
                                                ? view.highWatermark()
                                                : Math.min(found.offset(), view.highWatermark()));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        disks.threads(log.directory()));
    }
}
