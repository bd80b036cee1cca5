package io.barnabas.broker.tool.mirror.copy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MirrorAlteration;
import io.barnabas.broker.client.MirrorAlteration.CopySettings;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.mirror.AccessStatements;
import io.barnabas.broker.tool.mirror.FindingsVerdict;
import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.MirrorState;
import io.barnabas.broker.tool.mirror.SchemaMigration;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.access.PermissionCheck;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.mirror.SourceVersions;
import io.barnabas.protocol.schema.SchemaTopic;

/** {@code barnabas mirror start}: begins a mirror, continues a start that was cut short, or changes the settings. */
public final class MirrorStartCommand {
    static final String CLIENT_FILE = "mirror.source.config";

    private final MirrorClusters migration;
    private final SyncReport report = new SyncReport();
    private final List<MigrationFinding> findings = new ArrayList<>();

    public MirrorStartCommand(MirrorClusters migration) {
        this.migration = migration;
    }

    /** Throws ApiException if it refuses, or if it has not copied all that it should. */
    public void run(StartOptions options, boolean confirmed) {
        var before = migration.stateWithNotes();
        var servers = options.servers()
                .or(() -> Optional.of(before.newest().sourceServers()).filter(recorded -> before.exists()))
                .orElseThrow(() -> new IllegalArgumentException(MirrorClusters.NO_SERVERS));
        var source = migration.source(servers);
        var metadata = source.metadata(List.of());
        checkSource(source, metadata.clusterId(), servers, before);
        var settings = new CopySettings(
                servers,
                options.secured(),
                options.topics().map(TopicChoice::text).orElse(before.newest().topicPattern()),
                options.rate().orElse(before.newest().rateBytes()));
        var choice = TopicChoice.of(settings.topicPattern());
        var copies = plan(source, SourceTopicListing.ofAllBrokers(source), choice, options, before);
        boolean copiesMore = !before.exists()
                || !copies.changes().isEmpty()
                || !settings.topicPattern().equals(before.newest().topicPattern());
        var stated = migration.statements();
        migration.stating(new AccessStatements(
                stated.allowsEveryone(), stated.superUsers(), stated.brokerUsers(), options.withoutAcls()));
        var permissions = new PermissionCheck(migration);
        if (copiesMore) {
            findings.addAll(
                    permissions.beforeStart(source, choice, copies.changes().keySet()));
        }
        UserSync.wrongPasswords(source, options.passwords()).ifPresent(findings::add);
        var verdict = new FindingsVerdict(migration, findings);
        // As in earlier releases, a plan only warns of what a flag can accept.
        if (confirmed || findings.stream().anyMatch(finding -> finding.risk().isEmpty())) {
            verdict.requireClear();
        }
        report.warnings().addAll(verdict.open());
        report.warnings().addAll(verdict.accepted());
        permissions.remarks().forEach(migration.output()::say);
        permissions.unverifiedIdentities().orElse(List.of()).forEach(migration.output()::say);
        warnOfSettings(!confirmed && options.secured(), !before.exists());
        if (confirmed) {
            var start = MirrorAlteration.start(settings);
            options.replicas().ifPresent(replicas -> start.note(NewCopies.REPLICAS_NOTE, Integer.toString(replicas)));
            options.tiering().ifPresent(tiering -> start.note(CopyTiering.NOTE, tiering.word()));
            migration.alter(metadata.clusterId(), start);
            requireReach(before);
            verdict.remember();
            new MirrorSync(migration, options.passwords()).with(copies, report);
        }
        tell(metadata.clusterId(), settings, copies, confirmed);
        report.check();
    }

    private void checkSource(Client source, String clusterId, String servers, MirrorState before) {
        if (clusterId == null || clusterId.isEmpty() || !SourceVersions.suffice(source::supports)) {
            throw SyncPhrases.refusal(
                    "The cluster at " + servers + " is too old. A source needs " + SourceVersions.NEEDED + ".");
        }
        if (clusterId.equals(migration.target().metadata(List.of()).clusterId())) {
            throw SyncPhrases.refusal("The source has the id of this cluster, " + clusterId
                    + ". --from names the old cluster, and" + " --server the new one, which needs an id of its own.");
        }
        if (before.exists() && !clusterId.equals(before.newest().sourceClusterId())) {
            throw SyncPhrases.refusal(servers + " leads to the cluster " + clusterId + ", but this cluster mirrors "
                    + before.newest().sourceClusterId()
                    + ". There is one source at a time; \"barnabas mirror finish\" ends a mirror.");
        }
    }

    private void warnOfSettings(boolean needsClientFile, boolean isFirstStart) {
        var here = new TargetSettings(migration.target());
        if (needsClientFile && !here.isSetEverywhere(CLIENT_FILE)) {
            report.warnings()
                    .add("The source needs TLS or authentication, so each broker here needs a client file for it, too."
                            + " Put one on each broker, and name it with \"barnabas config set broker default "
                            + CLIENT_FILE + "=PATH\".");
        }
        if (isFirstStart && here.createsTopicsAutomatically()) {
            report.warnings()
                    .add(
                            "This cluster creates a topic when a client asks for it, and a topic of the source with that name can then not be copied."
                                    + " Keep clients from topics that are not here yet, or set auto.create.topics.enable=false.");
        }
    }

    private void obstacle(String sentence) {
        findings.add(MigrationFinding.obstacle(sentence));
    }

    private NewCopies plan(
            Client source, SourceTopicListing originals, TopicChoice choice, StartOptions options, MirrorState before) {
        var chosen = originals.names().stream().filter(choice::matches).toList();
        if (chosen.isEmpty() && options.topics().isPresent() && !choice.isAll()) {
            obstacle("No topic that the source shows to its user matches \"" + choice.text()
                    + "\". A pattern must match" + " the whole name, as 'orders.*' does.");
        } else if (originals.names().isEmpty()) {
            report.warnings().add("The source has no topics, or its user may describe none.");
        }
        options.topics().ifPresent(named -> findings.addAll(named.unmatched(originals.names())));
        if (originals.names().contains(SchemaTopic.NAME)
                && !choice.matches(SchemaTopic.NAME)
                && before.topic(SchemaTopic.NAME) == null) {
            report.warnings().add(SchemaMigration.LEFT_OUT);
        }
        var wanted = chosen.stream().filter(MirrorSync.isNew(before)).toList();
        var deleted =
                chosen.stream().filter(before.deletedTopics()::containsKey).toList();
        if (!deleted.isEmpty()) {
            report.warnings()
                    .add("These topics were deleted here after their copy had ended, so only \"barnabas mirror recopy\""
                            + " copies them again: " + SyncPhrases.some(deleted) + ".");
        }
        var taken = MirrorSync.namesHere(migration);
        var clashes = MirrorSync.clashes(migration, wanted, taken);
        if (!clashes.isEmpty()) {
            obstacle(MirrorSync.clash(clashes));
        }
        var settings = new TargetSettings(migration.target());
        var replicas = options.replicas().isPresent() ? options.replicas() : NewCopies.chosenReplicas(before);
        if (replicas.orElse(0) > settings.brokerCount()) {
            obstacle("This cluster has " + SyncPhrases.count(settings.brokerCount(), "broker")
                    + ", too few for --replicas " + replicas.getAsInt() + ".");
        }
        var tiering = options.tiering().orElseGet(() -> CopyTiering.of(before, settings));
        if (options.tiering().isPresent() && tiering != CopyTiering.NONE && !settings.hasStore()) {
            obstacle("--tier " + tiering.word() + " needs " + CopyTiering.STORE_URL + " on every node here.");
        }
        var topics = wanted.stream()
                .filter(name -> !taken.contains(name))
                .map(originals::get)
                .filter(Objects::nonNull)
                .toList();
        var copies = new NewCopies(source, topics, settings, replicas, tiering, report);
        report.problems().forEach(problem -> obstacle(problem + " Without them, our defaults could delete records."));
        // A repeated command names the offsets that the first has used.
        Map<TopicPartition, Long> offsets = new TreeMap<>(options.fromOffsets());
        before.topics().forEach(copy -> FromOffsets.of(copy).forEach(offsets::remove));
        try {
            FromOffsets.check(source, offsets, copies.changes().keySet(), report);
        } catch (ApiException e) {
            obstacle(e.getMessage());
        }
        copies.beginAt(offsets);
        return copies;
    }

    /** If a broker cannot copy, all becomes as it was, so that a wrong address does not harm a mirror that runs. */
    private void requireReach(MirrorState before) {
        var problem = SourceReach.problem(migration);
        if (problem.isEmpty()) {
            return;
        }
        var old = before.newest();
        if (migration.state().topics().isEmpty()) {
            migration.alter(new MirrorAlteration(MirrorAction.FINISH));
        } else if (before.exists()) {
            var settings = new CopySettings(old.sourceServers(), old.secured(), old.topicPattern(), old.rateBytes());
            migration.alter(MirrorAlteration.start(settings)
                    .note(NewCopies.REPLICAS_NOTE, before.notes().get(NewCopies.REPLICAS_NOTE))
                    .note(CopyTiering.NOTE, before.notes().get(CopyTiering.NOTE)));
        }
        throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, problem.get() + " Nothing was changed.");
    }

    private void tell(String sourceId, CopySettings settings, NewCopies copies, boolean confirmed) {
        var table = new Table("topic", "partitions", "replicas", "configs");
        for (var change : copies.changes().values()) {
            var configs = change.configs().stream()
                    .map(config -> config.name() + "=" + config.value())
                    .toList();
            table.row(change.name(), change.partitionCount(), change.replicationFactor(), configs);
        }
        SyncRuns.tell(migration.output(), report, Set.of());
        List<String> lines = new ArrayList<>(table.isEmpty() ? List.of() : table.lines());
        var from = "from the cluster " + sourceId + " at " + settings.servers()
                + (settings.rateBytes() == 0
                        ? ", without a rate limit."
                        : ", at up to " + new Size(settings.rateBytes()) + "/s.");
        if (confirmed) {
            lines.add(report.summary());
            lines.add("The brokers copy " + from);
            lines.add("\"barnabas mirror status\" shows the progress."
                    + " \"barnabas mirror sync --watch\" keeps all else up to date.");
        } else {
            lines.add("This would copy " + SyncPhrases.count(copies.changes().size(), "new topic") + " " + from);
            lines.add("ACLs, quotas and group offsets follow, and the source is only read. Add --yes to begin.");
        }
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("started", confirmed);
        json.put("sourceClusterId", sourceId);
        json.put("sourceServers", settings.servers());
        json.put("rateBytes", settings.rateBytes());
        json.put("topics", table.maps());
        json.put("sync", report.json());
        migration.output().result(json, lines);
    }
}
