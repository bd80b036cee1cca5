package io.barnabas.broker.backup;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.barnabas.broker.backup.BackupStore.StoredBackup;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.TopicImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.BackupJobResponse.JobTopic;
import io.barnabas.protocol.tier.BackupAction;
import io.barnabas.protocol.tier.BackupData;

/**
 * Restores one backup. The committed offsets come before their topics: no consumer can then begin without them, and a
 * repetition, which skips the topics that exist, never sets a group back.
 */
final class RestoreRun implements BackupTask {
    /** Of the topics in one request to the controller, unless it has only one. */
    private static final int PORTION_RECORDS = 2_000;

    private final BackupContext context;
    private final ClusterCalls calls;
    private final BackupJobRequest request;
    private final String requester;
    private final BackupStore store;
    private final RestoreFindings findings;
    private volatile String step = "waiting for its turn";
    /** Null until the topics exist. */
    private volatile CopyWatch copies;

    // Each step hands these on to the next. The backup itself is read again for the run, so that a plan takes little
    // heap.
    private StoredBackup chosen;
    private List<PlannedTopic> topics;
    private int schemaGaps;
    private boolean withDefaults;
    /** False once a restore of this backup has added them, because the operator may have removed some since. */
    private boolean withSettings;

    private final Set<String> problems = new LinkedHashSet<>();
    /** What is left out with consent, although the plan could not name it. */
    private final Set<String> accepted = new LinkedHashSet<>();

    RestoreRun(BackupContext context, ClusterCalls calls, BackupJobRequest request, String requester) {
        this.context = context;
        this.calls = calls;
        this.request = request;
        this.requester = requester;
        store = new BackupStore(context.tier().store());
        findings = new RestoreFindings(request.acceptMissing());
    }

    @Override
    public BackupJobResponse progress() {
        return copies == null ? new BackupJobResponse().step(step) : copies.progress();
    }

    private boolean isWhole() {
        return request.topics().isEmpty();
    }

    @Override
    public CompletableFuture<BackupJobResponse> plan() {
        if (!request.newName().isEmpty() && request.topics().size() != 1) {
            return CompletableFuture.failedFuture(BackupFailures.refusal("Only one topic can get another name."));
        }
        step = "looking for the backup";
        return new StoreReadiness(context, calls).await().thenCompose(image -> context.threads()
                .call(() -> {
                    var choice = new BackupChoice(store, image, request, findings);
                    chosen = choice.choose();
                    var backup = store.read(chosen);
                    choice.warnOf(backup);
                    new LaterUploads(context, image, request, findings).addTo(chosen.name(), backup);
                    return backup;
                })
                .thenCompose(backup -> plan(image, backup)));
    }

    private CompletableFuture<BackupJobResponse> plan(MetadataImage image, BackupData backup) {
        new SavedProtectiveConfigs(backup, context.config()).addTo(backup.topics());
        step = "checking the objects";
        return new TopicsPlanner(context, image, request, chosen.name(), findings)
                .plan(withoutExcluded(backup))
                .thenCompose(planned -> context.threads().call(() -> {
                    schemaGaps = new RestoredSchemaIds(context, chosen.name(), backup, planned).plan(image, findings);
                    return planned;
                }))
                .thenCompose(planned -> {
                    topics = planned;
                    withDefaults = SavedTopics.of(image).count()
                            == topics.stream().filter(topic -> !topic.isNew()).count();
                    withSettings = isWhole() && topics.stream().noneMatch(PlannedTopic::isOfFinishedWholeRestore);
                    var offsets = new RestoredOffsets(context, calls, requester, backup, topics);
                    var groups = offsets.describe(findings);
                    noteLosses(image, backup);
                    UndecidedTransactions.check(image, topics, findings);
                    return createTopics(backup, true, findings::obstacle)
                            .thenCompose(done -> offsets.check(findings::missing))
                            .thenCompose(done -> withSettings
                                    ? settings(backup).plan(image, findings)
                                    : CompletableFuture.completedFuture(null))
                            .thenCompose(done -> new LossAdvice(context, chosen.name(), findings.losses()).sentences())
                            .thenAccept(advice -> advice.forEach(findings::note))
                            .thenApply(done -> response()
                                    .lost(PartitionLoss.toResponse(findings.losses()))
                                    .topics(rows(groups))
                                    .notes(findings.notes())
                                    .problems(findings.obstacles()));
                });
    }

    private void noteLosses(MetadataImage image, BackupData backup) {
        boolean isOwn = chosen.name().cluster().equals(image.tiers().storeName());
        boolean isRenamed = !request.newName().isEmpty();
        if (topics.stream().anyMatch(PlannedTopic::isNew)) {
            findings.note(
                    "Records from after " + BackupPhrases.time(chosen.name().timeMs())
                            + " may be missing, and new records will get their offsets.");
            findings.note(
                    TopicsAhead.sentence(backup).isEmpty()
                            ? "Groups may read records again."
                            : "Groups may read records again, and a transaction of that time may be in only some of its partitions.");
        }
        if (topics.stream()
                .anyMatch(topic -> topic.isNew()
                        && (!topic.saved().tiered() || topic.saved().delayed()))) {
            findings.note(
                    "Groups and connectors that wrote to a left-out topic keep their positions. Set them back to have"
                            + " its records written again.");
        }
        if (!isWhole() && !isOwn) {
            findings.note("With --topics, no ACLs, quotas, users or other configs are restored.");
        }
        if (isRenamed) {
            findings.note("The ACLs of " + request.topics().get(0) + " are not copied. Only those that match the name "
                    + request.newName() + " protect its records.");
        }
        if (isWhole() && !withSettings) {
            findings.note(
                    "An earlier restore of this backup has finished, so its ACLs, quotas, users and other configs are not added again.");
        }
    }

    /** A misspelled name must not restore the topic that it was meant to keep out. */
    private List<BackupData.BackupTopic> withoutExcluded(BackupData backup) {
        var excluded = new LinkedHashSet<>(request.excluded());
        var unknown = new LinkedHashSet<>(excluded);
        backup.topics().forEach(topic -> unknown.remove(topic.name()));
        if (!unknown.isEmpty()) {
            findings.obstacle("--exclude names topics that the backup lacks: " + BackupPhrases.names(unknown) + ".");
        }
        excluded.removeAll(unknown);
        findings.note(
                "These topics and their offsets are excluded: ",
                excluded,
                ". Groups and connectors that wrote to them keep their positions, so they will not fill them again.");
        return backup.topics().stream()
                .filter(topic -> !excluded.contains(topic.name()))
                .toList();
    }

    private BackupJobResponse response() {
        var name = chosen.name();
        return new BackupJobResponse()
                .cluster(name.cluster())
                .backup(name.name())
                .timeMs(name.timeMs());
    }

    private List<JobTopic> rows(Map<Uuid, Integer> groups) {
        return topics.stream()
                .map(topic -> {
                    var row = TopicRows.of(topic.saved(), topic.pointers().values())
                            .name(topic.name())
                            .replicationFactor(topic.replicationFactor())
                            .groups(groups.getOrDefault(topic.saved().topicId(), 0));
                    return topic.isNew() ? row : row.remark("created earlier");
                })
                .toList();
    }

    private RestoredSettings settings(BackupData backup) {
        return new RestoredSettings(context, calls, requester, withSettings ? backup : new BackupData(), withDefaults);
    }

    @Override
    public CompletableFuture<BackupJobResponse> run() {
        return context.threads()
                .call(() -> store.read(chosen))
                .thenCompose(backup -> {
                    var settings = settings(backup);
                    var offsets = new RestoredOffsets(context, calls, requester, backup, topics);
                    List<Map.Entry<String, Supplier<CompletableFuture<?>>>> steps = List.of(
                            Map.entry("restoring configs and quotas", () -> settings.addLimits(this::leftOut)),
                            Map.entry("restoring the offsets of the groups", offsets::clearOthers),
                            Map.entry("restoring the offsets of the groups", () -> offsets.commit(this::leftOut)),
                            Map.entry("creating the topics", this::noteSchemaGaps),
                            Map.entry("creating the topics", () -> createTopics(backup, false, problems::add)),
                            Map.entry("restoring share groups", () -> offsets.startShareGroups(this::leftOut)),
                            Map.entry("restoring share groups", () -> note(BackupAction.NOTE_OFFSETS, backup)),
                            Map.entry("restoring ACLs and users", () -> settings.addPermissions(this::leftOut)),
                            Map.entry("restoring ACLs and users", () -> note(BackupAction.NOTE_FINISHED, backup)));
                    // After a problem, a later step would let applications begin on what is incomplete.
                    return context.each(steps, next -> {
                        step = next.getKey();
                        return problems.isEmpty() ? next.getValue().get() : CompletableFuture.completedFuture(null);
                    });
                })
                .thenApply(done -> response().problems(List.copyOf(problems)).notes(List.copyOf(accepted)));
    }

    private CompletableFuture<?> noteSchemaGaps() {
        if (schemaGaps == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return context.threads().call(() -> {
            new SchemaGapNotes(context.tier().store())
                    .write(context.tiers().mark().verify(), schemaGaps, chosen.name());
            return null;
        });
    }

    private void leftOut(String sentence) {
        if (!findings.hasNamed(sentence)) {
            (request.acceptMissing() ? accepted : problems).add(sentence);
        }
    }

    private CompletableFuture<Void> createTopics(BackupData backup, boolean validateOnly, Consumer<String> refusals) {
        var portions = new ArrayList<List<PlannedTopic>>();
        long records = PORTION_RECORDS;
        for (var topic : topics.stream().filter(PlannedTopic::isNew).toList()) {
            records += topic.recordCount();
            if (portions.isEmpty() || records > PORTION_RECORDS) {
                portions.add(new ArrayList<>());
                records = topic.recordCount();
            }
            portions.get(portions.size() - 1).add(topic);
        }
        return context.each(portions, portion -> calls.controller(
                        BackupAction.RESTORE_TOPICS,
                        requestOf(backup)
                                .validateOnly(validateOnly)
                                .nextProducerId(backup.nextProducerId())
                                .schemaTopicId(backup.schemaTopicId())
                                .schemaGapSeries(backup.schemaGapSeries())
                                .schemaGaps(schemaGaps)
                                .topics(portion.stream()
                                        .map(PlannedTopic::toRequest)
                                        .toList()))
                .thenAccept(response -> response.refusals().forEach(refusals)));
    }

    private AlterBackupRequest requestOf(BackupData backup) {
        return new AlterBackupRequest()
                .requester(requester)
                .backupKey(chosen.name().key())
                .wholeCluster(isWhole())
                .withUsers(withSettings && backup.withUsers());
    }

    private CompletableFuture<?> note(BackupAction action, BackupData backup) {
        var image = context.cluster().image();
        var ids = topics.stream()
                .flatMap(topic -> Stream.ofNullable(image.topics().byName(topic.name())))
                .map(TopicImage::id)
                .toList();
        return calls.controller(action, requestOf(backup).topicIds(ids));
    }

    @Override
    public CompletableFuture<BackupJobResponse> watch(BackupJobResponse result, BooleanSupplier isWanted) {
        if (!result.problems().isEmpty()) {
            return CompletableFuture.completedFuture(result.lost(PartitionLoss.toResponse(findings.losses())));
        }
        copies = new CopyWatch(context, calls, chosen.name(), topics, request.acceptMissing());
        return copies.await(isWanted)
                .thenCompose(left -> withLosses(result.problems(left), copies.lossesWith(findings.losses())));
    }

    private CompletableFuture<BackupJobResponse> withLosses(BackupJobResponse result, List<PartitionLoss> losses) {
        return new LossAdvice(context, chosen.name(), losses).sentences().thenApply(advice -> {
            var notes = new ArrayList<>(result.notes());
            Stream.concat(losses.stream().map(PartitionLoss::sentence), advice.stream())
                    .filter(sentence -> !findings.hasNamed(sentence))
                    .forEach(notes::add);
            return result.notes(notes).lost(PartitionLoss.toResponse(losses));
        });
    }
}
