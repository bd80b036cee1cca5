package io.barnabas.broker.tool.mirror.copy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.broker.client.RequestPortions;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.copy.SyncReport.Copied;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.barnabas.protocol.message.DescribeMirrorResponse.MirrorTopic;

/** Lets the configs of copies follow those of their originals. Keys that the source does not have stay as they are. */
final class ConfigSync {
    private static final int TOPICS_AT_ONCE = 200;

    private final MirrorClusters migration;
    private final SyncReport report;

    ConfigSync(MirrorClusters migration, SyncReport report) {
        this.migration = migration;
        this.report = report;
    }

    void run(List<MirrorTopic> copies, Map<String, String> defaults) {
        var source = migration.source();
        var names = copies.stream().map(MirrorTopic::name).toList();
        var theirs = source.configs().ofTopics(names);
        var ours = migration.target().configs().ofTopics(names);
        Map<String, Map<String, String>> changes = new TreeMap<>();
        for (var name : names) {
            if (theirs.get(name).errorCode() != ErrorCode.NONE.code()) {
                report.problems().add(NewCopies.unreadable(theirs.get(name)));
            } else if (ours.get(name).errorCode() != ErrorCode.NONE.code()) {
                failed(name, ours.get(name).errorCode(), ours.get(name).errorMessage());
            } else {
                var differences =
                        differences(theirs.get(name).configs(), ours.get(name).configs(), defaults);
                if (!differences.isEmpty()) {
                    changes.put(name, differences);
                }
            }
        }
        if (!changes.isEmpty()) {
            // The configs of a successor with the same name could compact away the only records that are left.
            var originals = new SourceTopicListing(source.metadata(List.copyOf(changes.keySet())));
            var now = migration.state();
            copies.stream()
                    .filter(copy -> !originals.hasOriginalOf(copy) || !MirrorSync.isStillCopying(now, copy))
                    .forEach(copy -> changes.remove(copy.name()));
            RequestPortions.of(changes.keySet(), TOPICS_AT_ONCE).forEach(some -> alter(some, changes));
        }
    }

    /** The new value of each config that is wrong; null if it is to be deleted. */
    static Map<String, String> differences(
            List<DescribeConfigsResourceResult> theirs,
            List<DescribeConfigsResourceResult> ours,
            Map<String, String> defaults) {
        var needed = TopicConfigTranslator.ofCopy(theirs, defaults).configs();
        var effective = TopicConfigTranslator.translate(theirs, Map.of()).configs();
        Map<String, String> set = new TreeMap<>();
        ours.stream()
                .filter(TopicConfigTranslator::isSetByTopic)
                .forEach(config -> set.put(config.name(), config.value()));
        Map<String, String> differences = new TreeMap<>();
        effective.forEach((key, value) -> {
            boolean isRight = set.containsKey(key)
                    ? TopicConfigTranslator.canonical(key, set.get(key)).equals(Optional.of(value))
                    : !needed.containsKey(key);
            if (!isRight) {
                differences.put(key, needed.get(key));
            }
        });
        differences.putAll(CopyTiering.lowered(ours, effective));
        return differences;
    }

    private void alter(List<String> topics, Map<String, Map<String, String>> changes) {
        for (var result : migration.target().configs().alterTopics(topics, changes::get)) {
            if (result.errorCode() == ErrorCode.NONE.code()) {
                report.count(Copied.CONFIGS, changes.get(result.resourceName()).size());
            } else {
                failed(result.resourceName(), result.errorCode(), result.errorMessage());
            }
        }
    }

    private void failed(String topic, short error, String message) {
        report.problems()
                .add("The configs of " + topic + " cannot follow the source: " + SyncPhrases.reason(error, message));
    }
}
