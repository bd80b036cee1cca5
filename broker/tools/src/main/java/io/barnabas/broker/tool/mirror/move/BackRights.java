package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.tool.mirror.FenceNotes;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.ReportedOperations;
import io.barnabas.broker.tool.mirror.groups.GroupWriteBack;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.MetadataResponse;

/** Finds the rights on topics and the cluster that {@code back} would miss at the source, while the fence still keeps producers out. */
final class BackRights {
    private final MirrorClusters migration;

    BackRights(MirrorClusters migration) {
        this.migration = migration;
    }

    /**
     * A step for {@link StepRepeater} that only reads. It refuses only for rights that are certainly missing.
     *
     * @return a warning about the rights that it cannot tell
     */
    Optional<String> require(ChosenTopics topics) {
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        var source = migration.source();
        Set<String> names = topics.names();
        var missing = new ArrayList<String>();
        Set<AclBinding> acls = Set.of();
        if (names.stream().anyMatch(name -> !fence(topics, name).isEmpty())) {
            var rights = ReportedOperations.onCluster(source);
            if (rights.lacks(AclOperation.ALTER)) {
                missing.add("ALTER on the cluster");
            }
            if (!rights.lacks(AclOperation.DESCRIBE)) {
                acls = new SourceAcls(source).all();
            }
        }
        var read = new GroupWriteBack(migration).topicsToRead(names);
        var written = SourceWriteBack.withNewRecords(topics).names();
        var needed = new EnumMap<AclOperation, Set<String>>(
                Map.of(AclOperation.READ, read, AclOperation.WRITE, written, AclOperation.DESCRIBE_CONFIGS, written));

        var metadata = source.metadataWithRights(List.copyOf(names));
        var forecasts = forecasts(topics, metadata, acls);
        var unsure = new ArrayList<String>();
        needed.forEach((operation, on) -> {
            var denied = new TreeSet<String>();
            var unknown = new TreeSet<String>();
            for (var name : on) {
                var allowed = forecasts.get(name).allows(operation);
                if (!allowed.orElse(false)) {
                    (allowed.isPresent() ? denied : unknown).add(name);
                }
            }
            addRight(missing, operation, denied);
            addRight(unsure, operation, unknown);
        });
        return verdict(missing, unsure);
    }

    private static Optional<String> verdict(List<String> missing, List<String> unsure) {
        var warning = Optional.of(String.join("; ", unsure))
                .filter(rights -> !rights.isEmpty())
                .map(rights -> "The command cannot tell whether the source's user has these permissions"
                        + " once the write block is gone: " + rights + ". Without them, it fails after it has lifted"
                        + " the write block.");
        if (!missing.isEmpty()) {
            throw CutOverPhrases.refusal("The source's user lacks these permissions: "
                    + String.join("; ", missing) + "."
                    + warning.map(text -> " " + text).orElse(""));
        }
        return warning;
    }

    private static void addRight(List<String> rights, AclOperation operation, Set<String> topics) {
        if (!topics.isEmpty()) {
            rights.add(operation + " on " + CutOverPhrases.topics(topics));
        }
    }

    private static Map<String, BackForecast> forecasts(
            ChosenTopics topics, MetadataResponse metadata, Set<AclBinding> acls) {
        var forecasts = new TreeMap<String, BackForecast>();
        for (var topic : metadata.topics()) {
            var name = topic.name();
            // Without DESCRIBE, which the other rights imply, the source names no operations.
            boolean hidden = topic.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code();
            var rights = hidden ? ReportedOperations.NONE : new ReportedOperations(topic.topicAuthorizedOperations());
            forecasts.put(name, new BackForecast(name, rights, acls, fence(topics, name)));
        }
        return forecasts;
    }

    private static List<AclBinding> fence(ChosenTopics topics, String name) {
        return FenceNotes.acls(topics.state().notes(), name);
    }
}
