package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.SchemaMigration;
import io.barnabas.broker.tool.mirror.access.PermissionCheck;
import io.barnabas.broker.tool.mirror.copy.MigrationAudit;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.message.DescribeMirrorResponse;
import io.barnabas.protocol.mirror.MirrorFence;
import io.barnabas.protocol.mirror.MirrorTopicState;

/** All that stands against a cut-over, and what it would change. It only reads, while the applications still run. */
final class CutOverPlan {
    private final MirrorClusters migration;
    private final CutOverOptions options;
    private final ChosenTopics chosen;
    private final ChosenTopics toMove;
    private final List<MigrationFinding> findings = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();
    private final List<AclBinding> newAcls = new ArrayList<>();
    private final List<String> refusedGroups = new ArrayList<>();
    private Optional<List<String>> unverifiedIdentities = Optional.empty();

    /** A step for {@link StepRepeater}. */
    CutOverPlan(MirrorClusters migration, CutOverOptions options) {
        this.migration = migration;
        this.options = options;
        chosen = ChosenTopics.of(migration.stateWithNotes(), options.topics());
        toMove = chosen.in(MirrorTopicState.COPYING, MirrorTopicState.STOPPED);
        findings.addAll(unfit(chosen, options));
        if (toMove.isEmpty()) {
            return;
        }
        if (chosen.state().newest().hadProducers() && !options.producersRestarted()) {
            findings.add(MigrationFinding.obstacle(
                    "This cluster had producers before the mirror began. One that still runs may have the "
                            + "id of a copied producer, and its records would be dropped as duplicates. Restart them, and "
                            + "confirm that with --producers-restarted."));
        }
        var audit = new MigrationAudit(migration, chosen.state(), options.topics());
        if (options.writers() == WriterExclusion.LOST) {
            withoutSource(audit);
        } else {
            withSource(audit);
        }
    }

    /** The topics whose state forbids a move. Applications would switch for all, so none is left out in silence. */
    static List<MigrationFinding> unfit(ChosenTopics chosen, CutOverOptions options) {
        var found = new ArrayList<MigrationFinding>();
        var changed = chosen.in(MirrorTopicState.DETACHED, MirrorTopicState.CLOSED, MirrorTopicState.RETURNED);
        if (!changed.isEmpty()) {
            found.add(MigrationFinding.obstacle(
                    "No longer a copy of the source, after a rehearsal or the way back: " + changed.words()
                            + ". Copy them anew with \"barnabas mirror recopy\", or leave them out with --topics."));
        }
        if (options.writers() != WriterExclusion.LOST) {
            for (var stopped : chosen.in(MirrorTopicState.STOPPED).topics()) {
                found.add(
                        MigrationFinding.obstacle(
                                "The copy of " + stopped.name() + " has stopped. " + stopped.reason()
                                        + " Copy it anew with \"barnabas mirror recopy\", leave it out with --topics, or use --force."));
            }
        }
        return found;
    }

    /** With --force, the operator has accepted that records are missing. */
    private void withoutSource(MigrationAudit audit) {
        findings.addAll(options.topics().unmatched(all().names()));
        audit.missedRecords().forEach(missed -> warnings.add(missed.sentence()));
        if (chosen.state().brokers().values().stream().anyMatch(DescribeMirrorResponse::sourceReached)) {
            warnings.add("Our brokers last found the source running. Nothing keeps its producers from writing.");
        }
    }

    private void withSource(MigrationAudit audit) {
        var source = migration.source();
        var copying = toMove.in(MirrorTopicState.COPYING);
        var originals = audit.originals();
        findings.addAll(audit.droppedTopics(originals));
        var uncopied = originals.withoutCopy(chosen.state(), options.topics());
        var names = copying.names();
        names.addAll(uncopied);
        findings.addAll(options.topics()
                .unmatched(
                        Stream.concat(all().names().stream(), uncopied.stream()).toList()));
        findings.addAll(audit.missedRecords());
        var clashes = MirrorSync.clashes(migration, uncopied, MirrorSync.namesHere(migration));
        if (!clashes.isEmpty()) {
            findings.add(MigrationFinding.obstacle(MirrorSync.clash(clashes)));
        }
        var unfenced = new TreeSet<>(names);
        unfenced.removeAll(copying.with(MirrorFence.SET).names());
        if (options.writers() == WriterExclusion.FENCED && !unfenced.isEmpty()) {
            check(() -> {
                var fence = new FencePlan(migration, options.allowsEveryone());
                newAcls.addAll(fence.acls(unfenced));
                fence.doubt().ifPresent(findings::add);
            });
        }
        var permissions = new PermissionCheck(migration);
        check(() -> findings.addAll(permissions.beforeCutOver(names)));
        remarks.addAll(permissions.remarks());
        unverifiedIdentities = permissions.unverifiedIdentities();
        unverifiedIdentities.ifPresent(warnings::addAll);
        check(() -> findings.addAll(new OldTransactions(source).find(names)));
        check(() -> findings.addAll(new MirrorSync(migration).conflicts(copying.names())));
        check(() -> checkGroups(names));
        check(() -> SchemaMigration.writerAtSource(source, names).ifPresent(findings::add));
    }

    private void checkGroups(Set<String> names) {
        var groups = new GroupHandover(migration, options.keptGroups())
                .outlook(names, all().in(MirrorTopicState.MOVED).names());
        findings.addAll(groups.findings());
        warnings.addAll(groups.warnings());
        refusedGroups.addAll(groups.refused());
    }

    /** A check that fails for good is one obstacle among the others. */
    private void check(Runnable step) {
        try {
            step.run();
        } catch (ApiException e) {
            if (StepRepeater.passes(e.error())) {
                throw e;
            }
            findings.add(MigrationFinding.obstacle(e.getMessage()));
        }
    }

    private ChosenTopics all() {
        return new ChosenTopics(chosen.state(), chosen.state().topics());
    }

    ChosenTopics chosen() {
        return chosen;
    }

    ChosenTopics toMove() {
        return toMove;
    }

    List<MigrationFinding> findings() {
        return findings;
    }

    List<String> warnings() {
        return warnings;
    }

    List<String> remarks() {
        return remarks;
    }

    /** Absent if the source was not asked. */
    Optional<List<String>> unverifiedIdentities() {
        return unverifiedIdentities;
    }

    /** The groups that the source's user may not describe. */
    List<String> refusedGroups() {
        return refusedGroups;
    }

    /** The ACLs that the cut-over creates at the source. */
    List<String> newAcls() {
        return newAcls.stream()
                .map(acl -> acl.permission() + " " + acl.operation() + " for " + acl.principal() + " on the topic "
                        + acl.resource().name())
                .toList();
    }
}
