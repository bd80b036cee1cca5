package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.mirror.Side;

/** Every {@link ReleasedState} that a release can have in one cluster. */
final class ReleasedStates implements AutoCloseable {
    static final Extras LISTENERS = Extras.NONE.withListener(ScramLogins.USERS, "SASL_PLAINTEXT");

    /** The tests' own clients have no login, and all rights. */
    static final Map<String, String> AUTHORIZER = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:ANONYMOUS;User:admin");

    private static final Map<String, String> SETTINGS = Map.of(
            "delegation.token.secret.key", "the secret of the cluster",
            "sasl.enabled.mechanisms", "SCRAM-SHA-256",
            "listener.name.users.scram-sha-256.sasl.jaas.config", ScramLogins.SCRAM + ";",
            "share.coordinator.state.topic.num.partitions", "2",
            "replica.fetch.max.bytes", Integer.toString(InterruptedBalance.RECORD_BYTES),
            // A new leader would refuse the acknowledgements for records that the old one has handed out.
            "auto.leader.rebalance.enable", "false",
            // The member sends a heartbeat only when it is checked.
            "group.streams.session.timeout.ms", "1800000",
            "group.streams.max.session.timeout.ms", "1800000",
            "group.streams.initial.rebalance.delay.ms", "0");

    private final Side cluster;
    private final Path folder;
    private final List<ReleasedState> states = new ArrayList<>();
    private MigrationUnderWay migration;

    /** The brokers run, and have no topics yet. */
    ReleasedStates(Released release, List<ChildBroker> brokers, Path folder) throws IOException, InterruptedException {
        var servers = brokers.stream().map(ChildBroker::bootstrapServers).collect(Collectors.joining(","));
        cluster = new Side(brokers, servers, Map.of());
        this.folder = folder;
        if (release.hasReleasedStates()) {
            // The migration must begin before the first idempotent producer, and the balance before other topics exist.
            if (brokers.size() > 1) {
                states.add(new InterruptedBalance(cluster));
            }
            migration = new MigrationUnderWay(cluster, release.build(), folder.resolve("source"));
            states.add(migration);
            states.add(new UsersAndRights(cluster));
            states.add(new ShareGroupAtWork(cluster));
            states.add(new StreamsGroupAtWork(cluster));
        }
        if (release.hasRegistry()) {
            states.add(new RegisteredSchemas(cluster));
            states.add(new KeptBackup(cluster));
        }
        if (release.hasTiering()) {
            states.add(new UploadedRecords(cluster));
            states.add(new BackupInStore(release, cluster, folder));
        }
        if (release.hasRepairs()) {
            states.add(new DamagedLogs(cluster));
            states.add(new MutedFinding(cluster));
        }
    }

    /** Returns formatted nodes of a release, with the settings that its states need. */
    static List<ChildBroker> nodes(Released release, Path folder, List<Role> roles, Map<String, String> settings)
            throws IOException, InterruptedException {
        var nodes = unformatted(release, folder, roles, settings);
        for (var node : nodes) {
            release.installOn(node);
        }
        return nodes;
    }

    /** Returns nodes of today's version with the same settings. This does not build the release. */
    static List<ChildBroker> unformatted(Released release, Path folder, List<Role> roles, Map<String, String> settings)
            throws IOException {
        var nodes = release.hasReleasedStates()
                ? LISTENERS.unformatted(Product.BARNABAS, folder, roles, settings(release, folder, roles, settings))
                : ChildBroker.unformatted(
                        Product.BARNABAS, folder, roles, settings, List.of("-XX:TieredStopAtLevel=1"));
        if (release.hasRegistry()) {
            for (var node : nodes) {
                RegistryCalls.turnOn(node);
            }
        }
        return nodes;
    }

    static Map<String, String> settings(Released release, Path folder, List<Role> roles, Map<String, String> more) {
        long brokers = roles.stream().filter(role -> role != Role.CONTROLLER).count();
        var all = new HashMap<>(SETTINGS);
        all.putAll(AUTHORIZER);
        all.put("default.replication.factor", brokers < 3 ? "1" : "3");
        if (release.hasTiering()) {
            all.putAll(store(folder));
        }
        if (release.hasRegistry()) {
            all.putAll(KeptBackup.SETTINGS);
        }
        all.putAll(more);
        return all;
    }

    /** There are no automatic backups, so the newest is that of {@link BackupInStore}. */
    static Map<String, String> store(Path folder) {
        return Map.of(
                "remote.store.url", folder.resolve("store").toUri().toString(),
                "remote.backup.interval.ms", "-1",
                "remote.log.manager.task.interval.ms", "200",
                "log.retention.check.interval.ms", "200",
                "log.initial.task.delay.ms", "0");
    }

    Side cluster() {
        return cluster;
    }

    String sourceOfMigration() {
        return migration.sourceServers();
    }

    BuildCommands commands(Build build) {
        return new BuildCommands(build, folder, cluster.servers());
    }

    void create(BuildCommands release) throws Exception {
        for (var state : states) {
            state.create(release);
        }
    }

    void assertIntact(BuildCommands commands) throws Exception {
        for (var state : states) {
            state.assertIntact(commands);
        }
    }

    /** The balance is last, because it changes the leaders of all topics. */
    void finish(BuildCommands today) throws Exception {
        for (int i = states.size() - 1; i >= 0; i--) {
            states.get(i).finish(today);
        }
    }

    @Override
    public void close() {
        states.forEach(ReleasedState::close);
        cluster.close();
    }
}
