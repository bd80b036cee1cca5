package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.backup.BackupStore.StoredBackup;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.tier.BackupData.BackupTopic;
import io.barnabas.storage.remote.NoSuchObjectException;

/** Finds the backup that a restore means. It never guesses between two clusters. Blocks. */
record BackupChoice(BackupStore store, MetadataImage image, BackupJobRequest request) {
    StoredBackup choose() throws IOException {
        var all = store.list();
        var named = all.stream()
                .filter(each -> request.cluster().isEmpty() || each.name().isOf(request.cluster()))
                .filter(each -> request.backup().isEmpty() || each.name().name().equals(request.backup()))
                .sorted(Comparator.comparingLong(
                                (StoredBackup each) -> each.name().timeMs())
                        .reversed())
                .toList();
        if (named.isEmpty()) {
            throw BackupFailures.refusal(
                    all.isEmpty()
                            ? "The store has no backup. Does remote.store.url name the bucket and the prefix of the old cluster?"
                            : "The store has no such backup. \"barnabas backup --list\" shows those that it has.");
        }
        // A repetition goes on with its backup, although there may be newer ones by now.
        var begun = begunKeys();
        for (var backup : named) {
            if (begun.contains(backup.name().key()) && hasTopics(backup)) {
                return backup;
            }
        }
        return only(newestOfEachCluster(named));
    }

    private Set<String> begunKeys() {
        var names = request.newName().isEmpty() ? Set.copyOf(request.topics()) : Set.of(request.newName());
        return image.tiers().restored().entrySet().stream()
                .filter(each -> names.isEmpty()
                        ? each.getValue().wholeCluster()
                        : names.contains(image.topics().byId(each.getKey()).name()))
                .map(each -> each.getValue().backupKey())
                .collect(Collectors.toSet());
    }

    private Collection<StoredBackup> newestOfEachCluster(List<StoredBackup> newestFirst) throws IOException {
        var found = new TreeMap<String, StoredBackup>();
        for (var backup : newestFirst) {
            if (!found.containsKey(backup.name().cluster()) && hasTopics(backup)) {
                found.put(backup.name().cluster(), backup);
            }
        }
        // The backups that a new cluster has made of itself must not hide those of the one that it replaces.
        if (request.topics().isEmpty() && found.size() > 1) {
            found.remove(image.tiers().storeName());
        }
        return found.values();
    }

    private boolean hasTopics(StoredBackup backup) throws IOException {
        try {
            return request.topics().isEmpty()
                    || store.read(backup).topics().stream()
                            .map(BackupTopic::name)
                            .collect(Collectors.toSet())
                            .containsAll(request.topics());
        } catch (NoSuchObjectException deletedMeanwhile) {
            return false;
        }
    }

    private StoredBackup only(Collection<StoredBackup> candidates) {
        if (candidates.isEmpty()) {
            throw BackupFailures.refusal(
                    "No backup has " + (request.topics().size() == 1 ? "the topic " : "all of the topics ")
                            + Sentences.names(request.topics()) + ".");
        }
        if (candidates.size() > 1) {
            var clusters = candidates.stream()
                    .map(each -> each.name().cluster() + " ("
                            + (each.name().cluster().equals(image.tiers().storeName()) ? "this one, " : "")
                            + Sentences.time(each.name().timeMs()) + ")")
                    .toList();
            throw BackupFailures.refusal(
                    "Several clusters have such a backup. Choose one with --from: " + Sentences.names(clusters) + ".");
        }
        return candidates.iterator().next();
    }
}
