package io.barnabas.broker.tool.bundle;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterAdmin;
import io.barnabas.broker.client.CommittedPosition;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.GroupDescription;
import io.barnabas.broker.client.PendingOffsets;
import io.barnabas.broker.client.ShareGroupOffsets;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.admin.AnyGroups;
import io.barnabas.broker.client.admin.TransactionAdmin;
import io.barnabas.broker.client.doctor.ClusterSnapshot;
import io.barnabas.broker.client.doctor.DoctorReport;
import io.barnabas.broker.client.doctor.Finding;
import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.broker.client.doctor.PartitionFacts;
import io.barnabas.broker.text.ShellSyntax;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.barnabas.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import io.barnabas.protocol.message.DescribeQuorumResponse.ReplicaState;
import io.barnabas.protocol.message.ListGroupsResponse.ListedGroup;

/**
 * Collects the files of a bundle. Each field is named here, so nothing gets in because a response has grown. It fetches
 * no records, and leaves out the metadata that clients attach to offsets.
 */
public final class BundleContents {
    private static final int ANSWER_MS = 10_000;
    private static final int DEADLINE_MS = 45_000;
    private static final int REBALANCES_OF_A_BROKER = 1_000;
    private static final Set<FindingKind> QUOTE_OTHERS = Set.of(
            FindingKind.STORE_FAILS,
            FindingKind.GROUP_REBALANCING,
            FindingKind.MIRROR_SOURCE_UNREACHABLE,
            FindingKind.MIRROR_LAGGING);

    private final Map<String, Object> files = new LinkedHashMap<>();
    private final List<String> gaps = new ArrayList<>();
    private final ClusterSnapshot cluster;
    private final List<Integer> answering;
    private final Client client;

    /** Asks the brokers that have answered the doctor. What they do not tell becomes a gap, not a failure. */
    public BundleContents(Client patient, DoctorReport report) {
        cluster = report.cluster();
        answering = cluster.answering();
        client = patient.bounded(ANSWER_MS, patient.clock().deadlineIn(DEADLINE_MS), node -> !answering.contains(node));
        var findings = report.findings().stream().map(BundleContents::shareable).toList();
        var muted = report.muted().stream().map(BundleContents::shareable).toList();
        add("findings", () -> new DoctorReport(cluster, findings, muted, report.unchecked())
                .json(List.of(), ShellSyntax.ofLauncher()));
        add("brokers", this::brokers);
        add("partitions", this::partitions);
        add(
                "broker-configs",
                () -> configs(
                        "configs of brokers",
                        cluster.brokers().keySet(),
                        client.configs().ofBrokers(answering)));
        var topics = cluster.partitions().stream()
                .map(partition -> partition.name().topic())
                .collect(Collectors.toSet());
        add(
                "topic-configs",
                () -> configs("configs of topics", topics, client.configs().ofTopics(topics)));
        add("groups", this::groups);
        add("rebalances", this::rebalances);
        add("transactions", this::transactions);
        add("quorum", this::quorum);
        add(
                "bundle",
                () -> object(
                        "clusterId",
                        cluster.clusterId(),
                        "created",
                        Instant.ofEpochMilli(cluster.nowMs()),
                        "gaps",
                        gaps));
    }

    public Map<String, Object> files() {
        return files;
    }

    /** A sentence for each part that could not be read. */
    public List<String> gaps() {
        return gaps;
    }

    /** The error of a store or a source may quote a key, and a consumer's reason for leaving may quote a record. */
    static Finding shareable(Finding finding) {
        return QUOTE_OTHERS.contains(finding.kind())
                ? new Finding(
                        finding.kind(),
                        finding.severity(),
                        finding.summary(),
                        finding.subjects(),
                        List.of("(left out)"),
                        finding.remedies())
                : finding;
    }

    private void add(String name, Supplier<Object> content) {
        try {
            files.put(name + ".json", content.get());
        } catch (ApiException e) {
            gaps.add(name + ": " + e.getMessage());
        }
    }

    private void noteGap(String subject, int wanted, int read) {
        if (read < wanted) {
            gaps.add(subject + ": " + (wanted - read) + " of " + wanted + " could not be read.");
        }
    }

    private Object brokers() {
        var reports = client.reports().traffic(answering);
        noteGap("versions of brokers", cluster.brokers().size(), reports.size());
        return cluster.brokers().values().stream()
                .map(broker -> {
                    var report = reports.get(broker.id());
                    return object(
                            "id", broker.id(),
                            "address", broker.address(),
                            "state", broker.state(),
                            "version", report == null ? null : report.softwareVersion(),
                            "upMs", report == null ? null : report.elapsedMs(),
                            "logDirs",
                                    broker.logDirs().stream()
                                            .map(BundleContents::logDir)
                                            .toList());
                })
                .toList();
    }

    private static Object logDir(DescribeLogDirsResult dir) {
        var sizes = new TreeMap<String, Long>();
        dir.topics().forEach(topic -> topic.partitions()
                .forEach(replica -> sizes.put(topic.name() + "-" + replica.partitionIndex(), replica.partitionSize())));
        return object(
                "path", dir.logDir(),
                "error", ErrorCode.of(dir.errorCode()),
                "totalBytes", dir.totalBytes(),
                "freeBytes", dir.usableBytes(),
                "replicaBytes", sizes);
    }

    private Object partitions() {
        var names = cluster.partitions().stream().map(PartitionFacts::name).toList();
        var leaders = client.partitions().knowing(client.metadata(null).topics());
        var starts = leaders.offsetsNow(names, Topics.EARLIEST);
        var ends = leaders.offsetsNow(names, Topics.LATEST);
        noteGap("offsets of partitions", names.size(), Math.min(starts.size(), ends.size()));
        return cluster.partitions().stream()
                .map(partition -> object(
                        "partition", partition.name(),
                        "condition", cluster.condition(partition),
                        "leader", partition.leader(),
                        "replicas", partition.replicas(),
                        "isr", partition.isr(),
                        "adding", partition.adding(),
                        "start", starts.get(partition.name()),
                        "end", ends.get(partition.name())))
                .toList();
    }

    private <K> Object configs(String subject, Set<K> wanted, Map<K, DescribeConfigsResult> results) {
        var all = new TreeMap<String, Object>();
        for (var result : results.values()) {
            if (result.errorCode() == ErrorCode.NONE.code()) {
                var changed = result.configs().stream()
                        .filter(config -> !ConfigAdmin.isDefault(config))
                        .map(config -> object(
                                "key", config.name(),
                                "value", ShareableConfigs.valueOf(config),
                                "source", ConfigAdmin.source(config.configSource())));
                all.put(result.resourceName(), changed.toList());
            }
        }
        noteGap(subject, wanted.size(), all.size());
        return all;
    }

    private Object groups() {
        var admin = client.groups();
        var lists = admin.listAt(answering);
        lists.values().removeIf(list -> list.errorCode() != ErrorCode.NONE.code());
        noteGap("group lists of brokers", cluster.brokers().size(), lists.size());
        var byShare = lists.values().stream()
                .flatMap(list -> list.groups().stream())
                .collect(Collectors.partitioningBy(
                        group -> group.groupType().equals(GroupDescription.SHARE),
                        Collectors.mapping(ListedGroup::groupId, Collectors.toList())));
        var offsets = new TreeMap<String, Object>();
        admin.offsets()
                .committed(byShare.get(false), topic -> true, PendingOffsets.TAKE_OLD, 0)
                .found()
                .forEach((group, found) -> offsets.put(group, byPartition(found, CommittedPosition::offset)));
        admin.offsets()
                .ofShareGroups(byShare.get(true))
                .found()
                .forEach((group, found) -> offsets.put(group, byPartition(found, ShareGroupOffsets.Stored::start)));
        var groups = new ArrayList<Object>();
        lists.forEach((broker, list) -> list.groups()
                .forEach(group -> groups.add(object(
                        "id", group.groupId(),
                        "state", group.groupState(),
                        "protocol", AnyGroups.protocol(group),
                        "coordinator", broker,
                        "offsets", offsets.get(group.groupId())))));
        noteGap("offsets of groups", groups.size(), offsets.size());
        return groups;
    }

    private Object rebalances() {
        return client.reports().rebalances(answering, null, REBALANCES_OF_A_BROKER).stream()
                .map(rebalance -> object(
                        "group", rebalance.groupId(),
                        "began", Instant.ofEpochMilli(rebalance.beganMs()),
                        "durationMs", rebalance.durationMs(),
                        "members", rebalance.members(),
                        "cause", rebalance.cause(),
                        "outcome", rebalance.outcome()))
                .toList();
    }

    private Object transactions() {
        var listing = new TransactionAdmin(client).all();
        listing.unchecked().forEach(reason -> gaps.add("transactions: " + reason));
        return listing.transactions().stream()
                .map(open -> object(
                        "transactionalId", open.transactionalId(),
                        "producerId", open.producerId(),
                        "state", open.state(),
                        "ageMs", open.ageMs(),
                        "timeoutMs", open.timeoutMs(),
                        "firstOffsets", byPartition(open.firstOffsets(), offset -> offset)))
                .toList();
    }

    private Object quorum() {
        if (cluster.quorum().isLost()) {
            throw new ApiException(ErrorCode.NOT_CONTROLLER, "No controller is active.");
        }
        var state = ClusterAdmin.checkedState(client.cluster().quorum());
        return object(
                "leader", state.leaderId(),
                "epoch", state.leaderEpoch(),
                "highWatermark", state.highWatermark(),
                "voters", replicas(state.currentVoters()),
                "observers", replicas(state.observers()));
    }

    private static Object replicas(Collection<ReplicaState> replicas) {
        return replicas.stream()
                .map(replica -> object(
                        "id",
                        replica.replicaId(),
                        "end",
                        replica.logEndOffset(),
                        "lastFetchMs",
                        replica.lastFetchTimestamp()))
                .toList();
    }

    private static <V> Object byPartition(Map<TopicPartition, V> values, Function<V, Long> offset) {
        var offsets = new TreeMap<String, Long>();
        values.forEach((partition, value) -> offsets.put(partition.toString(), offset.apply(value)));
        return offsets;
    }

    /** @param pairs names and values in turn */
    private static Object object(Object... pairs) {
        var object = new LinkedHashMap<Object, Object>();
        for (int i = 0; i < pairs.length; i += 2) {
            object.put(pairs[i], pairs[i + 1]);
        }
        return object;
    }
}
