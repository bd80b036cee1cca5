package io.barnabas.broker.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.tier.BackupData;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.storage.remote.UploadChain;
import io.barnabas.storage.remote.UploadChain.ChainLink;
import io.barnabas.storage.remote.UploadSummary;

/** Says what lost records mean for the applications, and which older backup does without their objects. Used once. */
final class LossAdvice {
    private static final int MAX_OLDER_BACKUPS = 200;

    private final BackupContext context;
    private final BackupName backup;
    private final List<PartitionLoss> losses;
    private final KnownDamage known;
    /** The names of the uploads with lost records, by folder. No listing would show their wrong bits. */
    private final Map<String, Set<String>> damaged = new HashMap<>();

    LossAdvice(BackupContext context, BackupName backup, List<PartitionLoss> losses) {
        this.context = context;
        this.backup = backup;
        this.losses = losses;
        known = new KnownDamage(context.tier().store());
    }

    CompletableFuture<List<String>> sentences() {
        return losses.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : context.threads().call(this::advise);
    }

    private List<String> advise() {
        var sentences = new ArrayList<String>();
        sentences.add(
                "After a restore without the lost records, consumers skip their offsets,"
                        + " and may get only a part of a transaction. The groups and connectors"
                        + " that wrote the lost records keep their positions: set them back to have the records written again.");
        var compacted = losses.stream()
                .map(PartitionLoss::topic)
                .filter(LossAdvice::isCompacted)
                .map(PlannedTopic::name)
                .distinct()
                .toList();
        if (!compacted.isEmpty()) {
            sentences.add(
                    "In " + BackupPhrases.names(compacted) + ", a key whose last value is lost has an older value or"
                            + " none, and a deleted key is back if its tombstone is lost.");
        }
        try {
            sentences.add(olderWholeBackup()
                    .map(name -> "The older backup " + name + " is complete, and needs none of the lost objects."
                            + " To restore that one, use --backup " + name + ".")
                    .orElse("No older backup was found that does without the lost objects."));
        } catch (IOException e) {
            sentences.add("Cannot look for an older backup: " + BackupFailures.message(e));
        }
        return sentences;
    }

    private static boolean isCompacted(PlannedTopic topic) {
        return topic.saved().configs().stream()
                .anyMatch(config ->
                        config.name().equals("cleanup.policy") && config.value().contains("compact"));
    }

    private Optional<String> olderWholeBackup() throws IOException {
        var store = new BackupStore(context.tier().store());
        var older = store.list(backup.layout()).stream()
                .takeWhile(each -> !each.name().equals(backup))
                .sorted(BackupChoice.NEWEST_FIRST)
                .limit(MAX_OLDER_BACKUPS)
                .toList();
        IOException failure = null;
        for (var candidate : older) {
            try {
                if (isWhole(candidate.name(), store.read(candidate))) {
                    return Optional.of(candidate.name().name());
                }
            } catch (IOException | ApiException e) {
                // One damaged backup must not hide the others, but a failing store would make each of them wait.
                if (failure != null) {
                    break;
                }
                failure = new IOException(e.getMessage(), e);
            }
        }
        if (failure != null) {
            throw failure;
        }
        return Optional.empty();
    }

    private boolean isWhole(BackupName name, BackupData older) throws IOException {
        if (!BackupCompleteness.isComplete(older)) {
            return false;
        }
        var pointers = new HashMap<Uuid, Map<Integer, TierPointer>>();
        older.topics().forEach(topic -> pointers.put(topic.topicId(), SavedTopics.pointers(name, topic)));
        for (var loss : losses) {
            var pointer = pointers.getOrDefault(loss.topic().saved().topicId(), Map.of())
                    .get(loss.partition());
            if (pointer == null
                    || !isWhole(chain(pointer), damagedUploads(loss))
                    || !known.lostOffsets(name.layout(), pointer).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    private static boolean isWhole(UploadChain chain, Set<String> damagedUploads) throws IOException {
        boolean isWhole = chain.links().stream().map(ChainLink::name).noneMatch(damagedUploads::contains);
        for (var link : chain.links()) {
            isWhole = isWhole && chain.missing(link).isEmpty();
        }
        return isWhole;
    }

    private Set<String> damagedUploads(PartitionLoss loss) throws IOException {
        var pointer = loss.topic().pointers().get(loss.partition());
        if (!damaged.containsKey(pointer.folder())) {
            damaged.put(
                    pointer.folder(),
                    chain(pointer).links().stream()
                            .map(ChainLink::upload)
                            .filter(upload -> loss.ranges().stream()
                                    .anyMatch(range -> range.firstOffset() < upload.endOffset()
                                            && upload.firstOffset() < range.endOffset()))
                            .map(UploadSummary::name)
                            .collect(Collectors.toSet()));
        }
        return damaged.get(pointer.folder());
    }

    private UploadChain chain(TierPointer pointer) throws IOException {
        return UploadChain.of(context.tier().uploaded(pointer));
    }
}
