package io.barnabas.broker.tool.assess;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.format.Release;
import io.barnabas.broker.tool.assess.AssessmentReport.Section;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.mirror.SourceVersions;

/** Looks at the brokers: whether they answer, their release, their features and their settings. */
final class BrokerSurvey {
    private static final String METADATA_VERSION = "metadata.version";
    /** Kafka's default of {@code transaction.max.timeout.ms}. */
    private static final long LONGEST_TRANSACTION_MS = 900_000;

    private final Client source;
    private final AssessmentReport report;
    private final Set<Integer> answering = new TreeSet<>();
    private long longestTransactionMs = LONGEST_TRANSACTION_MS;

    BrokerSurvey(Client source, AssessmentReport report) {
        this.source = source;
        this.report = report;
    }

    /** Returns whether the brokers are new enough for the other questions. */
    boolean findReleases(MetadataResponse metadata) {
        Map<Integer, String> addresses = new TreeMap<>();
        metadata.brokers().forEach(broker -> addresses.put(broker.nodeId(), broker.host() + ":" + broker.port()));
        var versions = source.cluster().versions(addresses.keySet());
        answering.addAll(versions.keySet());
        Map<String, Integer> features = new TreeMap<>();
        versions.values().forEach(response -> response.finalizedFeatures()
                .forEach(feature -> features.merge(feature.name(), (int) feature.maxVersionLevel(), Math::max)));
        features.remove(BarnabasVersion.FEATURE);
        var release = Optional.ofNullable(features.remove(METADATA_VERSION))
                .map(level -> Release.ofLevel(level).map(Release::name).orElse("level " + level));

        report.figure("clusterId", metadata.clusterId());
        report.figure("brokers", addresses.size());
        report.figure("metadataVersion", release.orElse(null));
        report.add(
                Section.CONTENTS,
                "Cluster " + metadata.clusterId() + " has " + AssessmentReport.count(addresses.size(), "running broker")
                        + release.map(name -> ", with the metadata.version " + name)
                                .orElse("") + ".");
        addresses.keySet().removeAll(answering);
        report.add(Section.OBSTACLES, "These brokers do not answer at their advertised addresses", addresses.values());
        features.entrySet()
                .removeIf(feature -> feature.getValue()
                        <= Release.highestLevel(feature.getKey()).orElse(0));
        report.add(
                Section.DIFFERENCES,
                "Barnabas does not have these features, or not at this level",
                features.entrySet());
        versions.values().removeIf(response -> SourceVersions.suffice(SourceVersions.in(response)));
        report.add(
                Section.OBSTACLES,
                "The source needs " + SourceVersions.NEEDED + ". Upgrade these brokers",
                versions.keySet());
        return versions.isEmpty() && !answering.isEmpty();
    }

    Set<Integer> answering() {
        return answering;
    }

    long longestTransactionMs() {
        return longestTransactionMs;
    }

    void readSettings() {
        var results = ClusterAdmin.requireAll(answering, source.configs().ofBrokers(answering));
        List<DescribeConfigsResourceResult> configs = new ArrayList<>();
        for (var result : results.values()) {
            if (result.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()) {
                report.add(Section.RIGHTS, "DESCRIBE_CONFIGS on the cluster, to copy the quotas.");
                report.add(Section.UNSEEN, "The settings of the brokers, and so their plugins.");
                return;
            }
            Client.check(result.errorCode(), result.errorMessage());
            configs.addAll(result.configs());
        }
        BrokerSettings.judge(configs, report);
        longestTransactionMs = configs.stream()
                .filter(config -> config.name().equals("transaction.max.timeout.ms"))
                .filter(config -> config.value() != null && config.value().matches("\\d{1,18}"))
                .mapToLong(config -> Long.parseLong(config.value()))
                .max()
                .orElse(LONGEST_TRANSACTION_MS);
    }
}
