package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.backup.BackupStore.StoredBackup;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupData.BackupPointer;
import io.barnabas.protocol.tier.BackupData.BackupTopic;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.NoSuchObjectException;

/** Finds the backup that a restore means. It never guesses between two clusters. Blocks. */
record BackupChoice(BackupStore store, MetadataImage image, BackupJobRequest request, RestoreFindings findings) {
    static final Comparator<StoredBackup> NEWEST_FIRST =
            Comparator.comparingLong(StoredBackup::orderMs).reversed();

    StoredBackup choose() throws IOException {
        var all = store.list();
        var named = all.stream()
                .filter(each -> request.cluster().isEmpty() || each.name().isOf(request.cluster()))
                .filter(each -> request.backup().isEmpty() || each.name().name().equals(request.backup()))
                .sorted(NEWEST_FIRST)
                .toList();
        if (named.isEmpty()) {
            throw BackupFailures.refusal(
                    all.isEmpty()
                            ? "The store has no backup. Does remote.store.url or remote.restore.url name the bucket and the prefix of the old cluster?"
                            : "The store has no such backup. \"barnabas backup --list\" shows those that it has.");
        }
        // A repetition goes on with its backup, although there may be newer ones by now.
        var begun = begunKeys();
        for (var backup : named) {
            if (begun.contains(backup.name().key()) && hasTopics(backup)) {
                return backup;
            }
        }
        var newest = only(newestOfEachCluster(named));
        if (!request.backup().isEmpty()) {
            return newest;
        }
        var chosen = lastComplete(newest, named);
        if (!chosen.equals(newest)) {
            findings.note("The newer backup " + newest.name().name()
                    + " is incomplete. It may have later records and topics, and --backup restores it.");
        }
        refuseHiddenTopics(chosen, named);
        return chosen;
    }

    /** The newest backup of the same cluster in which no wanted topic has failed, if there is one. */
    private StoredBackup lastComplete(StoredBackup newest, List<StoredBackup> newestFirst) throws IOException {
        for (var each : newestFirst.subList(newestFirst.indexOf(newest), newestFirst.size())) {
            if (each.name().cluster().equals(newest.name().cluster()) && hasTopics(each)) {
                var backup = store.read(each);
                if (!BackupCompleteness.maySkipInput(backup)
                        && backup.topics().stream().filter(this::isWanted).noneMatch(BackupCompleteness::hasFailed)) {
                    return each;
                }
            }
        }
        return newest;
    }

    private boolean isWanted(BackupTopic topic) {
        return request.topics().isEmpty()
                ? !request.excluded().contains(topic.name())
                : request.topics().contains(topic.name());
    }

    /** Says what it means if the chosen backup is incomplete, or not of one moment. */
    void warnOf(BackupData chosen) {
        var incomplete = "This backup is incomplete. " + String.join(" ", BackupCompleteness.reasons(chosen));
        if (BackupCompleteness.maySkipInput(chosen)) {
            findings.missing(incomplete + " Its groups may skip input whose output is missing.");
        } else if (!BackupCompleteness.isComplete(chosen)) {
            findings.note(
                    incomplete + " Groups and connectors go back to the last complete backup, or else to the start.");
        }
        var wanted = chosen.topics().stream().filter(this::isWanted).toList();
        // An application needs its positions and its output to fit only if both come from this backup.
        boolean needsConsent = wanted.size() > 1 && wanted.stream().anyMatch(BackupCompleteness::hasFailed);
        TopicsAhead.sentence(chosen, this::isWanted)
                .map(
                        sentence -> sentence
                                + " Reset the applications that keep any there, or they will not write the missing output again.")
                .ifPresent(needsConsent ? findings::missing : findings::note);
    }

    /** The backups of the restores that have steps left, or objects to copy. */
    private Set<String> begunKeys() {
        var names = request.newName().isEmpty() ? Set.copyOf(request.topics()) : Set.of(request.newName());
        return image.tiers().restored().entrySet().stream()
                .filter(each -> names.isEmpty()
                        ? each.getValue().wholeCluster()
                        : names.contains(image.topics().byId(each.getKey()).name()))
                .filter(each -> !each.getValue().finished()
                        || image.tiers().of(each.getKey()).values().stream().anyMatch(TierPointer::isRestoring))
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
        // The empty backups that a new cluster has made of itself must not hide those of the one that it replaces.
        if (request.topics().isEmpty() && found.size() > 1 && !hasOwnRecords(newestFirst)) {
            found.remove(image.tiers().storeName());
        }
        return found.values();
    }

    private boolean hasOwnRecords(List<StoredBackup> backups) throws IOException {
        for (var backup : backups) {
            if (backup.name().cluster().equals(image.tiers().storeName())
                    && topicsOf(backup).stream().anyMatch(BackupChoice::hasRecords)) {
                return true;
            }
        }
        return false;
    }

    /** A client may create a deleted topic again at once, and the newest backup then has only that one. */
    private void refuseHiddenTopics(StoredBackup newest, List<StoredBackup> newestFirst) throws IOException {
        var wanted = new HashMap<String, BackupTopic>();
        topicsOf(newest).stream().filter(this::isWanted).forEach(topic -> wanted.put(topic.name(), topic));
        var advice = " Choose a backup with --backup. The newest that fits is "
                + newest.name().name() + ".";
        var hidden = new TreeMap<String, String>();
        for (var older : newestFirst.subList(newestFirst.indexOf(newest) + 1, newestFirst.size())) {
            if (!older.name().cluster().equals(newest.name().cluster())) {
                continue;
            }
            try {
                for (var topic : topicsOf(older)) {
                    if (wanted.containsKey(topic.name()) && hides(wanted.get(topic.name()), topic)) {
                        hidden.putIfAbsent(
                                topic.name(),
                                topic.name() + " in " + older.name().name());
                    }
                }
            } catch (IOException e) {
                // An older backup that is damaged must leave a way to the newest.
                throw BackupFailures.refusal(
                        "Cannot look for deleted topics in the older backups: " + BackupFailures.message(e) + advice);
            }
        }
        if (!hidden.isEmpty()) {
            throw BackupFailures.refusal(
                    "Topics were deleted and created again, or their tiering was turned off. Only older backups have the earlier records: "
                            + BackupPhrases.names(hidden.values()) + "." + advice);
        }
    }

    /** A partition whose tiering is turned off and on keeps only its local records, and gets another folder. */
    private static boolean hides(BackupTopic newer, BackupTopic older) {
        if (!newer.topicId().equals(older.topicId()) || !newer.tiered()) {
            return hasRecords(older);
        }
        var pointers = new HashMap<Integer, BackupPointer>();
        newer.pointers().forEach(pointer -> pointers.put(pointer.partitionId(), pointer));
        return older.pointers().stream().anyMatch(old -> {
            var now = pointers.getOrDefault(old.partitionId(), old);
            return !now.folder().equals(old.folder())
                    && old.startOffset() < Math.min(old.endOffset(), now.startOffset());
        });
    }

    private static boolean hasRecords(BackupTopic topic) {
        return topic.pointers().stream().anyMatch(pointer -> pointer.startOffset() < pointer.endOffset());
    }

    private boolean hasTopics(StoredBackup backup) throws IOException {
        return request.topics().isEmpty()
                || topicsOf(backup).stream()
                        .map(BackupTopic::name)
                        .collect(Collectors.toSet())
                        .containsAll(request.topics());
    }

    private List<BackupTopic> topicsOf(StoredBackup backup) throws IOException {
        try {
            return store.read(backup).topics();
        } catch (NoSuchObjectException deletedMeanwhile) {
            return List.of();
        }
    }

    private StoredBackup only(Collection<StoredBackup> candidates) {
        if (candidates.isEmpty()) {
            throw BackupFailures.refusal(
                    "No backup has " + (request.topics().size() == 1 ? "the topic " : "all of the topics ")
                            + BackupPhrases.names(request.topics()) + ".");
        }
        if (candidates.size() > 1) {
            var clusters = candidates.stream()
                    .map(each -> each.name().cluster() + " ("
                            + (each.name().cluster().equals(image.tiers().storeName()) ? "this one, " : "")
                            + BackupPhrases.time(each.name().timeMs()) + ")")
                    .toList();
            throw BackupFailures.refusal("Several clusters have such a backup. Choose one with --from: "
                    + BackupPhrases.names(clusters) + ".");
        }
        return candidates.iterator().next();
    }
}
