package io.barnabas.broker.format;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.QuorumVoter;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.config.ZooKeeperConfig;
import io.barnabas.protocol.Uuid;

/**
 * The lines that make one cluster of several brokers with configurations for ZooKeeper. A controller takes the address of
 * each ZooKeeper server. All brokers know these addresses, so their lines agree, although none knows the others.
 */
public final class ClusterRecipe {
    private static final String LISTENER = "QUORUM";
    private static final String PROTOCOLS = "listener.security.protocol.map";
    private static final int FIRST_CONTROLLER_ID = 9001;
    private static final int ZOOKEEPER_PORT = 2181;

    /** In KRaft, the controller reads these. None has a secret. */
    private static final List<String> FOR_CONTROLLERS = List.of(
            "num.partitions",
            "default.replication.factor",
            "min.insync.replicas",
            "delete.topic.enable",
            "unclean.leader.election.enable",
            "auto.leader.rebalance.enable",
            "authorizer.class.name",
            "super.users",
            "allow.everyone.if.no.acl.found",
            "principal.builder.class",
            "create.topic.policy.class.name",
            "alter.config.policy.class.name",
            "plugin.path");

    private final BrokerConfig config;
    private final ZooKeeperConfig written;
    private final Optional<String> prefix;
    private final SecurityProtocol protocol;
    private final List<QuorumVoter> voters = new ArrayList<>();

    /** @param prefix what the broker's variables begin with; empty for the lines of a properties file */
    public ClusterRecipe(BrokerConfig config, Optional<String> prefix) {
        this.config = config;
        this.prefix = prefix;
        written = config.zooKeeper().orElseThrow();
        protocol = config.securityProtocol(config.interBrokerListenerName());
        var withoutChroot = written.text("zookeeper.connect").orElseThrow().split("/", 2)[0];
        Stream.of(withoutChroot.split(",", -1))
                .map(String::strip)
                .filter(server -> !server.isEmpty())
                .sorted()
                .map(server -> Optional.ofNullable(HostPort.parse(server)).orElse(new HostPort(server, ZOOKEEPER_PORT)))
                .distinct()
                .forEach(server ->
                        voters.add(new QuorumVoter(FIRST_CONTROLLER_ID + voters.size(), server.host(), server.port())));
    }

    /** Blocks of settings, each below a comment that says where it goes. */
    public List<String> lines(int brokerId) {
        var lines = new ArrayList<String>();
        for (var voter : voters) {
            lines.add("# Replace ZooKeeper at " + new HostPort(voter.host(), voter.port()) + " by a controller with "
                    + (prefix.isPresent() ? "this image and these variables:" : "this file:"));
            ofController(voter).forEach((key, value) -> lines.add(line(prefix.map(any -> "KAFKA_"), key, value)));
        }
        lines.add("# Set these on each broker, and keep its other settings. Each needs its own id and addresses:");
        ofBroker(brokerId).forEach((key, value) -> lines.add(line(prefix, key, value)));
        Stream.of("offsets.topic.replication.factor", "transaction.state.log.replication.factor")
                .filter(key -> written.text(key).isEmpty())
                .forEach(key -> lines.add("# With only two brokers, also set " + line(prefix, key, "2")));
        if (protocol != SecurityProtocol.PLAINTEXT) {
            lines.add(
                    "# Give the controllers the ssl.* and sasl.* settings of the brokers. On all nodes, repeat each key"
                            + " listener.name."
                            + config.interBrokerListenerName().toLowerCase(Locale.ROOT)
                            + ".* as listener.name.quorum.*.");
        }
        if (!protocol.usesSasl() && !requiresCertificates()) {
            lines.add(
                    "# The controllers ask for no login. Let only the nodes reach them, and do not publish their ports.");
        }
        if (protocol.usesSasl() && mechanism().startsWith("SCRAM-")) {
            lines.add("# Create the brokers' user on each controller, with kafka-storage.sh format --add-scram.");
        }
        if (prefix.isEmpty()) {
            lines.add("# Before its first start, format each node: kafka-storage.sh format -t " + clusterId()
                    + " -c FILE");
        }
        lines.add("# A broker that has already run alone needs a new, empty log directory.");
        return lines;
    }

    private Map<String, String> ofController(QuorumVoter voter) {
        var keys = ofNode("controller", voter.id());
        boolean isLocal = voter.host().matches("localhost|127\\.[0-9.]+|::1");
        keys.put("listeners", LISTENER + "://" + new HostPort(isLocal ? voter.host() : "", voter.port()));
        keys.put(
                "log.dirs",
                prefix.isPresent()
                        ? "/var/lib/kafka/data"
                        : config.metadataLogDir()
                                .resolveSibling("controller-" + voter.id())
                                .toString());
        // It may be a default of the image, which nobody would copy.
        if (requiresCertificates()) {
            keys.put("listener.name.quorum.ssl.client.auth", "required");
        }
        FOR_CONTROLLERS.forEach(key -> written.text(key).ifPresent(value -> keys.put(key, value)));
        return keys;
    }

    private Map<String, String> ofBroker(int id) {
        var keys = ofNode("broker", id);
        if (written.chosenId().isEmpty()) {
            keys.put("broker.id", Integer.toString(id));
        }
        // They may come from keys that count only with ZooKeeper.
        keys.put("listeners", written.listeners());
        written.advertisedListeners().ifPresent(listeners -> keys.put("advertised.listeners", listeners));
        Stream.of("listeners", "advertised.listeners")
                .forEach(key -> written.text(key).ifPresent(same -> keys.remove(key, same)));
        return keys;
    }

    private Map<String, String> ofNode(String role, int id) {
        var keys = new LinkedHashMap<String, String>();
        keys.put("process.roles", role);
        keys.put("node.id", Integer.toString(id));
        keys.put("cluster.id", clusterId());
        keys.put(
                "controller.quorum.voters",
                voters.stream().map(QuorumVoter::toString).collect(Collectors.joining(",")));
        keys.put("controller.listener.names", LISTENER);
        keys.put(PROTOCOLS, written.protocols() + "," + LISTENER + ":" + protocol);
        if (protocol.usesSasl()) {
            keys.put("sasl.mechanism.controller.protocol", mechanism());
        }
        return keys;
    }

    private boolean requiresCertificates() {
        var key = "ssl.client.auth";
        var own =
                written.text("listener.name." + config.interBrokerListenerName().toLowerCase(Locale.ROOT) + "." + key);
        return protocol.usesTls()
                && (protocol.usesSasl() ? own : own.or(() -> written.text(key)))
                        .filter("required"::equalsIgnoreCase)
                        .isPresent();
    }

    private String mechanism() {
        return config.text("sasl.mechanism.inter.broker.protocol").orElseThrow();
    }

    /** Neither the default nor the configured id, so that the cluster refuses the volume of a broker that has run alone. */
    private String clusterId() {
        var hash = UUID.nameUUIDFromBytes(voters.toString().getBytes(StandardCharsets.UTF_8));
        // Without the first bit, the id never begins with a hyphen, as an option does.
        return new Uuid(hash.getMostSignificantBits() >>> 1, hash.getLeastSignificantBits()).toString();
    }

    /** Variables have the escapes of a properties file too. */
    private static String line(Optional<String> prefix, String key, String value) {
        // CLUSTER_ID overrides the other variables for that key.
        var line = new StringBuilder(prefix.map(text -> key.equals("cluster.id") ? "" : text)
                        .map(text -> text + key.toUpperCase(Locale.ROOT).replace('.', '_'))
                        .orElse(key))
                .append('=');
        value.chars()
                .forEach(c -> line.append(
                        c < ' ' || c > '~' || c == '\\' ? String.format("\\u%04x", c) : Character.toString(c)));
        return line.toString();
    }
}
