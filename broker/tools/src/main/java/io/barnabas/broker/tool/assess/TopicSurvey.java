package io.barnabas.broker.tool.assess;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.config.EffectiveKeys;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.broker.tool.mirror.ReportedOperations;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.copy.CopyTiering;
import io.barnabas.broker.tool.mirror.copy.SourceTopicListing;
import io.barnabas.broker.tool.mirror.copy.TopicConfigTranslator;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;

/** Looks at the topics that would move: their leaders, the rights on them, and their configs. */
final class TopicSurvey {
    /** The controller creates a copy in one decision, whose size is limited. */
    private static final int MOST_PARTITIONS = 9_000;

    private static final String FORMAT = "message.format.version";
    private static final Pattern OLD_RELEASE = Pattern.compile("0\\.(8|9|10)\\..*");

    private final Client source;
    private final AssessmentReport report;
    private final TopicChoice choice;
    private final CopyTiering tiering;
    private final Set<Integer> brokers;
    private final List<MetadataResponseTopic> topics;
    private final List<String> ofAService;
    private final Map<String, Map<String, String>> configs = new TreeMap<>();

    /** @param brokers those that answer */
    TopicSurvey(
            Client source,
            AssessmentReport report,
            MetadataResponse metadata,
            TopicChoice choice,
            CopyTiering tiering,
            Set<Integer> brokers) {
        this.source = source;
        this.report = report;
        this.choice = choice;
        this.tiering = tiering;
        this.brokers = brokers;
        topics = metadata.topics().stream()
                .filter(topic -> !SourceTopicListing.isInternal(topic) && choice.matches(topic.name()))
                .sorted(Comparator.comparing(MetadataResponseTopic::name))
                .toList();
        ofAService = metadata.topics().stream()
                .map(MetadataResponseTopic::name)
                .filter(name -> SourceTopicListing.isOfAService(name) && choice.matches(name))
                .sorted()
                .toList();
    }

    List<MetadataResponseTopic> all() {
        return topics;
    }

    /** Those of which every partition has a leader that answers. */
    List<String> led() {
        return named(this::isLed);
    }

    /** Those of them whose records this user may read. */
    List<String> readable() {
        return named(topic -> isLed(topic) && mayRead(topic));
    }

    /** Null if it is not known. */
    String policy(String topic) {
        return config(topic, "cleanup.policy").orElse(null);
    }

    boolean isTiered(String topic) {
        return configs.getOrDefault(topic, Map.of()).entrySet().stream()
                .anyMatch(config -> TopicConfigTranslator.meansTiered(config.getKey(), config.getValue()));
    }

    boolean isCopyTiered(String topic) {
        return tiering.tiers(isTiered(topic));
    }

    /** Whether the copy keeps as much on the disks as its tiered original. A compacted one keeps all. */
    boolean keepsLocalPart(String topic) {
        return isTiered(topic)
                && isCopyTiered(topic)
                && !String.valueOf(policy(topic)).contains("compact");
    }

    private Optional<String> config(String topic, String key) {
        return Optional.ofNullable(configs.getOrDefault(topic, Map.of()).get(key));
    }

    private boolean isLed(MetadataResponseTopic topic) {
        return topic.errorCode() == ErrorCode.NONE.code()
                && topic.partitions().stream().allMatch(partition -> brokers.contains(partition.leaderId()));
    }

    private static boolean mayRead(MetadataResponseTopic topic) {
        return !new ReportedOperations(topic.topicAuthorizedOperations()).lacks(AclOperation.READ);
    }

    private List<String> named(Predicate<MetadataResponseTopic> kind) {
        return topics.stream().filter(kind).map(MetadataResponseTopic::name).toList();
    }

    void run() {
        if (topics.isEmpty()) {
            report.noTopics(
                    choice.isAll()
                            ? "The source has no topics, or this user may describe none."
                            : "No topic that this user may describe matches \"" + choice.text() + "\".");
        } else {
            choice.unmatched(named(topic -> true)).forEach(part -> report.add(Section.UNSEEN, part.sentence()));
        }
        report.add(
                Section.OBSTACLES,
                "These topics have a partition without a leader that answers",
                named(topic -> !isLed(topic)));
        report.add(
                Section.OBSTACLES,
                "A mirror takes at most " + MOST_PARTITIONS + " partitions in a topic, and these have more",
                named(topic -> topic.partitions().size() > MOST_PARTITIONS));
        report.add(
                Section.DIFFERENCES,
                "The source gives these topics no id. If one is deleted and created again during the copy, only"
                        + " \"mirror verify\" may notice",
                named(topic -> topic.topicId().equals(Uuid.ZERO)));
        report.add(
                Section.DIFFERENCES, "These topics serve to run the source's brokers, and are not copied", ofAService);
        var described = source.configs().ofTopics(named(topic -> true));
        checkRights(
                named(topic -> described.get(topic.name()).errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()));
        described.values().removeIf(result -> result.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        described.values().forEach(result -> Client.check(result.errorCode(), result.errorMessage()));
        checkConfigs(described.values());
    }

    private void checkRights(List<String> withHiddenConfigs) {
        var unreadable = named(topic -> !mayRead(topic));
        report.add(Section.RIGHTS, "READ on these topics, to copy their records", unreadable);
        report.add(Section.RIGHTS, "DESCRIBE_CONFIGS on these topics, to copy their configs", withHiddenConfigs);
        var all = new TreeSet<>(unreadable);
        all.addAll(withHiddenConfigs);
        report.add(Section.OBSTACLES, "This user lacks a permission without which these topics cannot be copied", all);
    }

    private void checkConfigs(Collection<DescribeConfigsResult> described) {
        var defaults = TopicConfigTranslator.builtInDefaults();
        Map<String, List<String>> remarks = new TreeMap<>();
        for (var result : described) {
            var name = result.resourceName();
            var values = configs.computeIfAbsent(name, any -> new HashMap<>());
            result.configs().forEach(config -> values.put(config.name(), config.value()));
            Consumer<String> remark = text ->
                    remarks.computeIfAbsent(text, any -> new ArrayList<>()).add(name);
            var translation = TopicConfigTranslator.translate(result.configs(), defaults);
            tiering.addTo(translation, result.configs(), defaults);
            translation.leftOut().forEach((key, why) -> remark.accept(key + " is left out, because " + why));
            translation.adapted().forEach((key, how) -> remark.accept(key + " " + how));
            EffectiveKeys.idle(translation.configs()).forEach(key -> remark.accept(key + " has no effect"));
        }
        remarks.forEach((text, names) -> report.add(Section.DIFFERENCES, "The config " + text + ". Topics", names));
        report.add(
                Section.DIFFERENCES,
                "Barnabas tiers only with " + CopyTiering.STORE_URL
                        + "; --tier source assesses that. Its disks must hold all records of these topics",
                named(topic -> isTiered(topic.name()) && !isCopyTiered(topic.name())));
        report.add(
                Section.CONTENTS,
                "With " + CopyTiering.STORE_URL
                        + ", these topics stay tiered, and only their local parts count for the disks",
                named(topic -> keepsLocalPart(topic.name())));
        report.add(
                Section.CONTENTS,
                "These topics become tiered, but count in full. Unless they are compacted, log.local.retention.* of the new cluster says how much stays on the disks",
                named(topic -> isCopyTiered(topic.name()) && !keepsLocalPart(topic.name())));
        report.add(
                Section.OBSTACLES,
                "Barnabas cannot store the formats from before Kafka 0.11. Raise the " + FORMAT + " of these topics",
                named(topic -> config(topic.name(), FORMAT)
                        .filter(OLD_RELEASE.asMatchPredicate())
                        .isPresent()));
    }
}
