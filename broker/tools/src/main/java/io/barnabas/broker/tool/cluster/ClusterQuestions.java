package io.barnabas.broker.tool.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.RetryWindow;
import io.barnabas.broker.client.SeparateController;
import io.barnabas.broker.client.connection.ClusterCheck;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.doctor.LockedOutVoters;
import io.barnabas.broker.client.doctor.MovingPartitions;
import io.barnabas.broker.client.doctor.QuorumFacts;
import io.barnabas.broker.client.doctor.RequiredVoters;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import io.barnabas.protocol.message.DescribeQuorumResponse;
import io.barnabas.protocol.message.MetadataResponse.MetadataResponseTopic;
import io.barnabas.protocol.message.NodeReportResponse;

/** Finds out the state of a cluster with requests that any Kafka client may send, and NodeReport if votes are in doubt. */
final class ClusterQuestions {
    /** A node that takes longer does not work. */
    private static final int ANSWER_MS = 10_000;
    /** Without an active controller, a broker waits longer for one than an operator wants to wait for the report. */
    private static final int CONTROLLER_MS = 5_000;

    private static final String MIN_INSYNC = "min.insync.replicas";

    /** The nodes by id; further nodes are added when a broker's response names them. */
    private final Map<Integer, HostPort> addresses;

    private final ClientPlatform platform;
    private final ClientSecurity security;
    private final ClusterCheck check;
    private final IntFunction<Duration> ages;
    private final Consumer<String> notices;

    /**
     * @param ages how long the process of a node runs; null if unknown
     * @param notices gets a sentence for the user if a node takes long to answer
     */
    ClusterQuestions(
            ClientPlatform platform,
            Map<Integer, HostPort> addresses,
            ClientSecurity security,
            ClusterCheck check,
            IntFunction<Duration> ages,
            Consumer<String> notices) {
        this.platform = platform;
        this.security = security;
        this.check = check;
        this.addresses = new TreeMap<>(addresses);
        this.ages = ages;
        this.notices = notices;
    }

    /**
     * Gets the metadata from the first node that answers, and the log end offsets from each node.
     *
     * @param bootstrap the nodes to ask for the metadata
     * @throws ApiException if no node answers, or if the user may not see everything
     */
    ClusterState ask(List<HostPort> bootstrap) {
        var address = firstToAnswer(bootstrap);
        try (var broker = client(address)) {
            var state = ask(broker, address);
            check.throwIfStopped();
            return state;
        }
    }

    /** Asks all at once, so that the time limits of nodes that hang do not add up. */
    private HostPort firstToAnswer(List<HostPort> bootstrap) {
        var first = new CompletableFuture<HostPort>();
        var failures = new ConcurrentLinkedQueue<ApiException>();
        // Another cluster may use the port of a local node that is stopped.
        var ofBootstrap = addresses.isEmpty() ? check : check.withoutStop();
        var attempts = bootstrap.stream()
                .map(address -> platform.meanwhile(() -> {
                    try (var broker = client(address).useClusterCheck(ofBootstrap)) {
                        broker.metadata(List.of(), false);
                        return first.complete(address);
                    } catch (ApiException e) {
                        return failures.add(e);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.anyOf(first, CompletableFuture.allOf(attempts)).join();
        if (!first.isDone()) {
            throw failures.stream()
                    .filter(failure -> failure.error() == ErrorCode.SASL_AUTHENTICATION_FAILED
                            || failure.error() == ErrorCode.INCONSISTENT_CLUSTER_ID)
                    .findFirst()
                    .orElseGet(() -> new ApiException(
                            ErrorCode.BROKER_NOT_AVAILABLE,
                            "No node of the cluster answers. "
                                    + failures.stream()
                                            .map(ApiException::getMessage)
                                            .collect(Collectors.joining(" "))));
        }
        return first.join();
    }

    /** For questions to one node only. */
    private Client client(HostPort address) {
        return client(address, ANSWER_MS);
    }

    private Client client(HostPort address, int answerMs) {
        var client = client(platform, address, answerMs, security).useClusterCheck(check);
        client.onLongWait(notices);
        return client;
    }

    private static Client client(ClientPlatform platform, HostPort address, int answerMs, ClientSecurity security) {
        return platform.connect(
                List.of(address), "barnabas", new Client.Limits(0, 0, answerMs, Integer.MAX_VALUE), security);
    }

    private ClusterState ask(Client broker, HostPort address) {
        List<Integer> voters = List.of();
        boolean areVotesInDoubt = false;
        needAllTopics(broker);
        var metadata = broker.metadata(null, false);
        var minInsync = minInsync(broker, metadata.topics());
        var unfenced = new ArrayList<Integer>();
        for (var node : broker.cluster().registeredOrRunning().brokers()) {
            addresses.put(node.brokerId(), new HostPort(node.host(), node.port()));
            if (!node.isFenced()) {
                unfenced.add(node.brokerId());
            }
        }

        var ends = new ConcurrentHashMap<Integer, Map<TopicPartition, Long>>();
        Set<String> stored = ConcurrentHashMap.newKeySet();
        var answers = addresses.keySet().stream()
                .map(id -> platform.meanwhile(() -> node(id, unfenced.contains(id), metadata.topics(), ends, stored)))
                .toList();

        int controller = -1;
        var silent = new ArrayList<Integer>();
        var quorum = quorum(address);
        refuseIf(quorum.errorCode(), ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        if (quorum.errorCode() == ErrorCode.NONE.code()) {
            var state = quorum.topics().get(0).partitions().get(0);
            controller = state.leaderId();
            voters = state.currentVoters().stream()
                    .map(DescribeQuorumResponse.ReplicaState::replicaId)
                    .toList();
            silent.addAll(QuorumFacts.silentVoters(state));
            areVotesInDoubt = QuorumFacts.areVotesInDoubt(state);
        }

        var nodes = answers.stream().map(CompletableFuture::join).toList();
        metadata.topics().forEach(topic -> stored.remove(topic.name()));
        refuseHidden(broker, stored);
        if (controller >= 0
                && lacksMajority(voters, nodes)
                && stepsDown(address, broker.retryFor(QuorumFacts.SILENCE_MS))) {
            controller = -1;
        }
        var separate = controller >= 0 && addresses.keySet().containsAll(voters)
                ? List.<SeparateController>of()
                : separateControllers(address, nodes);
        var electorate = RequiredVoters.UNKNOWN;
        if (controller < 0 || areVotesInDoubt) {
            var answering = nodes.stream()
                    .filter(node -> node.status() != ClusterState.Status.DOWN)
                    .map(node -> addresses.get(node.id()));
            var reports = new ArrayList<>(voterReports(platform, answering.toList(), security));
            separate.forEach(each -> reports.add(each.report()));
            electorate = RequiredVoters.of(reports);
        }
        boolean areAllUp = silent.isEmpty() && nodes.stream().allMatch(node -> node.status() == ClusterState.Status.UP);
        var partitions = partitions(metadata.topics(), minInsync, ends);
        return new ClusterState(
                nodes,
                controller,
                voters.isEmpty() ? electorate.voters() : voters,
                silent,
                electorate.refusing(),
                controller < 0 || areAllUp ? LockedOutVoters.NONE : lockedOut(address),
                controller < 0 ? partitions : withMoves(partitions, broker),
                controller < 0 ? List.of() : leaderless(metadata.topics(), broker),
                controllerRows(separate, controller < 0 ? List.of() : voters, silent));
    }

    private List<SeparateController> separateControllers(HostPort address, List<ClusterState.Node> nodes) {
        var working = nodes.stream()
                .filter(node -> node.status() == ClusterState.Status.UP)
                .map(ClusterState.Node::id)
                .toList();
        try (var broker = client(address, CONTROLLER_MS)) {
            return broker.reports().controllers(working);
        } catch (ApiException noAnswer) {
            return List.of();
        }
    }

    /** If no broker passes on their reports, the active controller still tells which of its voters answer. */
    private List<ClusterState.Node> controllerRows(
            List<SeparateController> reported, List<Integer> voters, List<Integer> silent) {
        var rows = new TreeMap<Integer, ClusterState.Node>();
        voters.forEach(id -> rows.put(id, controllerRow(id, "", !silent.contains(id), 0)));
        for (var each : reported) {
            boolean isUp = each.answers() || (voters.contains(each.id()) && !silent.contains(each.id()));
            rows.put(
                    each.id(),
                    controllerRow(each.id(), each.address(), isUp, each.report().elapsedMs()));
        }
        rows.keySet().removeAll(addresses.keySet());
        return List.copyOf(rows.values());
    }

    private static ClusterState.Node controllerRow(int id, String address, boolean isUp, long ageMs) {
        var status = isUp ? ClusterState.Status.UP : ClusterState.Status.DOWN;
        return new ClusterState.Node(id, address, status, ageMs > 0 ? Duration.ofMillis(ageMs) : null);
    }

    private LockedOutVoters lockedOut(HostPort address) {
        try (var broker = client(address, CONTROLLER_MS)) {
            return LockedOutVoters.ask(broker);
        } catch (ApiException noAnswer) {
            // The report still says that the voter does not answer, and "cluster elect" asks again.
            return LockedOutVoters.NONE;
        }
    }

    private static List<ClusterState.Partition> withMoves(List<ClusterState.Partition> partitions, Client broker) {
        var moves = MovingPartitions.ifInDoubt(broker, partitions.stream().map(ClusterState.Partition::facts));
        return partitions.stream().map(partition -> partition.during(moves)).toList();
    }

    private static List<LeaderlessPartition> leaderless(List<MetadataResponseTopic> topics, Client broker) {
        try {
            return LeaderlessPartition.among(topics, broker);
        } catch (ApiException deletedMeanwhile) {
            // The report still names the partitions without a leader.
            return List.of();
        }
    }

    /** Asks nodes, or their controllers, whose votes an election needs. Nodes that do not answer are left out. */
    static RequiredVoters electorate(ClientPlatform platform, List<HostPort> nodes, ClientSecurity security) {
        return RequiredVoters.of(voterReports(platform, nodes, security));
    }

    private static List<NodeReportResponse> voterReports(
            ClientPlatform platform, List<HostPort> nodes, ClientSecurity security) {
        var reports = nodes.stream()
                .map(address -> platform.meanwhile(() -> {
                    try (var node = client(platform, address, CONTROLLER_MS, security)) {
                        return node.reports().voters();
                    } catch (ApiException noAnswer) {
                        return new NodeReportResponse();
                    }
                }))
                .toList();
        return reports.stream().map(CompletableFuture::join).toList();
    }

    /**
     * Brokers leave out the topics that a user may not describe, and a restart would then look safe although it is not.
     */
    static void needAllTopics(Client broker) {
        if (!broker.cluster().mayDescribeAnyTopic()) {
            throw new ApiException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "The state of a cluster depends on all of its topics (topic:*).");
        }
    }

    private static void refuseHidden(Client broker, Set<String> unlisted) {
        var hidden = broker.cluster().hiddenTopics(unlisted);
        if (!hidden.isEmpty()) {
            throw new ApiException(
                    ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                    "The state of a cluster depends on all of its topics, and you may not describe " + hidden.get(0)
                            + ".");
        }
    }

    private static void refuseIf(short code, ErrorCode refusal) {
        if (code == refusal.code()) {
            Client.check(code, null);
        }
    }

    private static boolean lacksMajority(List<Integer> voters, List<ClusterState.Node> nodes) {
        long down = nodes.stream()
                .filter(node -> node.status() == ClusterState.Status.DOWN && voters.contains(node.id()))
                .count();
        return 2 * down >= voters.size();
    }

    /** A controller calls itself active for a moment after it has lost the others, unless only we cannot reach them. */
    private boolean stepsDown(HostPort address, RetryWindow looks) {
        while (quorum(address).errorCode() == ErrorCode.NONE.code()) {
            if (!looks.another()) {
                return false;
            }
        }
        return true;
    }

    /** Asks a node for its state, and adds its log end offsets and stored topics to those of the others. */
    private ClusterState.Node node(
            int id,
            boolean isUnfenced,
            List<MetadataResponseTopic> topics,
            Map<Integer, Map<TopicPartition, Long>> ends,
            Set<String> stored) {
        var address = addresses.get(id);
        var status = ClusterState.Status.DOWN;
        List<String> failedDirs = List.of();
        boolean cordoned = false;
        var replicas = topics.stream().flatMap(topic -> topic.partitions().stream()
                .filter(partition -> partition.replicaNodes().contains(id))
                .map(partition -> new TopicPartition(topic.name(), partition.partitionIndex())));
        // A fenced node may have left its address to another cluster. It is then simply down.
        try (var broker = client(address).useClusterCheck(isUnfenced ? check : check.withoutStop())) {
            ends.put(id, broker.partitions().replicaEnds(replicas.toList()));
            status = isUnfenced ? ClusterState.Status.UP : ClusterState.Status.FENCED;
            var dirs = broker.cluster().logDirs();
            dirs.forEach(dir -> dir.topics().forEach(topic -> stored.add(topic.name())));
            failedDirs = dirs.stream()
                    .filter(dir -> dir.errorCode() == ErrorCode.KAFKA_STORAGE_ERROR.code())
                    .map(DescribeLogDirsResult::logDir)
                    .toList();
            var working = dirs.stream()
                    .filter(dir -> dir.errorCode() == ErrorCode.NONE.code())
                    .toList();
            cordoned = !working.isEmpty() && working.stream().allMatch(DescribeLogDirsResult::isCordoned);
        } catch (ApiException noAnswer) {
            // The node is down, although the controller may not have noticed yet.
        }
        return new ClusterState.Node(id, address.toString(), status, ages.apply(id), failedDirs, cordoned);
    }

    /** The controllers; an error if none is active. */
    private DescribeQuorumResponse quorum(HostPort address) {
        try (var broker = client(address, CONTROLLER_MS)) {
            return broker.cluster().quorum();
        } catch (ApiException noAnswer) {
            return new DescribeQuorumResponse().errorCode(noAnswer.error().code());
        }
    }

    private static Map<String, String> minInsync(Client broker, List<MetadataResponseTopic> topics) {
        var names = topics.stream().map(MetadataResponseTopic::name).toList();
        var described = broker.configs().ofTopics(names, MIN_INSYNC).values();
        described.forEach(topic -> refuseIf(topic.errorCode(), ErrorCode.TOPIC_AUTHORIZATION_FAILED));
        return ConfigAdmin.valuesIn(described, MIN_INSYNC);
    }

    private static List<ClusterState.Partition> partitions(
            List<MetadataResponseTopic> topics,
            Map<String, String> minInsync,
            Map<Integer, Map<TopicPartition, Long>> ends) {
        var partitions = new ArrayList<ClusterState.Partition>();
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                var name = new TopicPartition(topic.name(), partition.partitionIndex());
                long leaderEnd =
                        ends.getOrDefault(partition.leaderId(), Map.of()).getOrDefault(name, 0L);
                var lags = new HashMap<Integer, Long>();
                for (int replica : partition.replicaNodes()) {
                    // A replica whose disk has failed returns no log end offset. It counts as empty.
                    var known = ends.get(replica);
                    if (known != null) {
                        lags.put(replica, Math.max(0, leaderEnd - known.getOrDefault(name, 0L)));
                    }
                }
                partitions.add(new ClusterState.Partition(
                        name.toString(),
                        partition.leaderId(),
                        partition.replicaNodes(),
                        partition.isrNodes(),
                        Integer.parseInt(minInsync.getOrDefault(topic.name(), "1")),
                        lags));
            }
        }
        return partitions;
    }
}
