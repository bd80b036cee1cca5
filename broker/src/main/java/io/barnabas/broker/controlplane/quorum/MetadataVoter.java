package io.barnabas.broker.controlplane.quorum;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.MetadataNode;
import io.barnabas.metadata.MetadataNodeConfig;
import io.barnabas.metadata.controller.ControllerConfig;
import io.barnabas.metadata.controller.TopicDefaults;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.LevelRange;
import io.barnabas.metadata.quorum.JRaftQuorum;
import io.barnabas.metadata.quorum.Quorum;
import io.barnabas.metadata.quorum.QuorumConfig;
import io.barnabas.metadata.quorum.RaftTransport;
import io.barnabas.storage.file.FileFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates this node's voter of the metadata quorum. */
public final class MetadataVoter {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataVoter.class);

    private static final String ELECTION_DELAY = "controller.quorum.election.backoff.max.ms";

    private MetadataVoter() {}

    /**
     * Creates the voter without starting it.
     *
     * @param voters the initial voters of a new quorum
     * @param transport the connections to the other voters, which the returned node closes; null if it is the only
     *     voter
     * @param onFatal called once when the node can no longer follow the metadata; it should end the process
     */
    public static MetadataNode create(
            BrokerConfig config,
            String clusterId,
            SortedMap<Integer, HostPort> voters,
            RaftTransport transport,
            Runnable onFatal)
            throws IOException {
        var supported = new TreeMap<String, LevelRange>();
        SupportedFeatures.ALL.forEach(
                range -> supported.put(range.name(), new LevelRange(range.lowest(), range.highest())));
        var levels = new TreeMap<>(InitialFeatures.read(config));
        levels.putIfAbsent(BarnabasVersion.FEATURE, BarnabasVersion.LATEST);
        var settings = new ControllerConfig(
                config.nodeId(),
                clusterId,
                List.copyOf(voters.keySet()),
                new TopicDefaults(config.numPartitions(), (short) config.defaultReplicationFactor()),
                levels,
                supported,
                config.kraftVersion(),
                config.longValue("broker.session.timeout.ms"),
                config.preferredElectionMs(),
                config.longValue("unclean.leader.election.interval.ms"),
                new TableConfigRules(config));
        var node = new MetadataNodeConfig(settings, failure -> {
            LOG.error(
                    "The broker must stop, because it can no longer follow the cluster metadata. {}",
                    FileFailure.explain(failure, config.metadataLogDir()));
            onFatal.run();
        });
        var quorum = quorum(config, clusterId, voters);
        if (transport == null) {
            return VoterSecurity.prepare(new MetadataNode(node, JRaftQuorum.alone(quorum)), config);
        }
        var member = areFixed(config) ? JRaftQuorum.over(transport, quorum) : JRaftQuorum.changing(transport, quorum);
        return VoterSecurity.prepare(new MetadataNode(node, member), config);
    }

    /** Opens the metadata log of a node that is the only voter and is not running. */
    public static Quorum stopped(BrokerConfig config, String clusterId) {
        var alone = new TreeMap<>(Map.of(config.nodeId(), new HostPort("localhost", 0)));
        return JRaftQuorum.alone(quorum(config, clusterId, alone));
    }

    /** Whether {@code controller.quorum.voters} fixes the voters. */
    public static boolean areFixed(BrokerConfig config) {
        return !config.quorumVoters().isEmpty();
    }

    /** The addresses of the initial voters of a new quorum, by node id; empty if this node joins an existing quorum. */
    public static SortedMap<Integer, HostPort> voters(BrokerConfig config) throws IOException {
        var named = areFixed(config)
                ? config.quorumVoters()
                : InitialVoters.read(config).orElse(List.of(InitialVoters.alone(config)));
        var voters = new TreeMap<Integer, HostPort>();
        named.forEach(voter -> voters.put(voter.id(), new HostPort(voter.host(), voter.port())));
        return voters;
    }

    private static QuorumConfig quorum(BrokerConfig config, String clusterId, SortedMap<Integer, HostPort> addresses) {
        var voters = new TreeMap<Integer, String>();
        addresses.forEach((id, address) -> voters.put(id, address.toString()));
        int electionTimeoutMs = electionTimeoutMs(config);
        return new QuorumConfig(
                clusterId,
                config.nodeId(),
                voters,
                new MetadataFolders(config.metadataLogDir()).ours(),
                electionTimeoutMs,
                electionDelayMs(config, electionTimeoutMs),
                Math.min(QuorumConfig.HEARTBEAT_MS, electionTimeoutMs / 4),
                config.longValue("metadata.log.max.record.bytes.between.snapshots"),
                config.longValue("metadata.log.max.snapshot.interval.ms"));
    }

    private static int electionDelayMs(BrokerConfig config, int electionTimeoutMs) {
        int delayMs = Math.max(1, config.intValue(ELECTION_DELAY));
        // In Kafka this is only an upper bound, and a huge one delays nothing. Here every election would wait for it.
        return Math.min(delayMs, config.isSet(ELECTION_DELAY) ? 4 * electionTimeoutMs : electionTimeoutMs);
    }

    /**
     * Kafka has two timeouts: how long a controller waits for the active one, and how long for votes. The members of our
     * quorum have one. It is the first of the two, unless only the second is set.
     */
    static int electionTimeoutMs(BrokerConfig config) {
        var fetch = "controller.quorum.fetch.timeout.ms";
        var election = "controller.quorum.election.timeout.ms";
        var key = config.isSet(election) && !config.isSet(fetch) ? election : fetch;
        return Math.min(
                QuorumConfig.MAX_ELECTION_TIMEOUT_MS,
                Math.max(QuorumConfig.MIN_ELECTION_TIMEOUT_MS, config.intValue(key)));
    }
}
