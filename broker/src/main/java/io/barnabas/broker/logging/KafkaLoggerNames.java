package io.barnabas.broker.logging;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.logging.Level;

/** Which of our loggers do the work of the well-known loggers of Apache Kafka 3 and 4. */
final class KafkaLoggerNames {
    private static final String APACHE = "org.apache.kafka.";
    private static final String STORAGE = APACHE + "storage.internals.log.";
    private static final Set<String> GENERAL = Set.of("kafka", "org.apache.kafka", "org.apache", "org");
    private static final Map<String, List<String>> BY_OWN_NAME = new TreeMap<>();
    private static final Set<String> ALL = new TreeSet<>(
            List.of(Logging.REQUESTS, Logging.STATE_CHANGES, "kafka.authorizer.logger", "org.apache.kafka"));

    static {
        add("broker", "kafka");
        add("broker.BrokerServer", "kafka.server.BrokerServer");
        add(
                "broker.controlplane.lifecycle",
                "kafka.server.BrokerLifecycleManager",
                APACHE + "server.BrokerLifecycleManager");
        add(
                "broker.controlplane.publisher",
                "kafka.server.metadata.BrokerMetadataPublisher",
                APACHE + "image.loader.MetadataLoader");
        add(
                "broker.controlplane.quorum",
                "kafka.server.ControllerServer",
                "kafka.controller",
                APACHE + "controller.QuorumController");
        add(
                "broker.groups",
                "kafka.coordinator.group.GroupCoordinator",
                APACHE + "coordinator.group.GroupCoordinatorService",
                APACHE + "coordinator.group.GroupMetadataManager");
        add("broker.handler", "kafka.server.KafkaApis", "kafka.server.ControllerApis");
        add(
                "broker.network",
                "kafka.network.SocketServer",
                "kafka.network.Processor",
                APACHE + "common.network.Selector");
        add("broker.network.peer", APACHE + "clients.NetworkClient");
        add("broker.network.tls", APACHE + "common.network.SslTransportLayer", APACHE + "common.security.ssl");
        add("broker.partition", "kafka.server.ReplicaManager", "kafka.cluster.Partition");
        add("broker.quota", "kafka.server.ClientQuotaManager", APACHE + "server.quota.ClientQuotaManager");
        add("broker.replication", "kafka.server.ReplicaFetcherThread", "kafka.server.ReplicaFetcherManager");
        // Kafka's own file sets this one to WARN, which must not hide the failed logins in broker.network.
        add("broker.request", "kafka.network.RequestChannel$");
        add("broker.security.sasl", APACHE + "common.security.authenticator.SaslServerAuthenticator");
        add("broker.security.sasl.oauth", APACHE + "common.security.oauthbearer");
        add("broker.shard", APACHE + "coordinator.common.runtime.CoordinatorRuntime");
        add("broker.share", "kafka.server.share", APACHE + "coordinator.share");
        add("broker.transactions", "kafka.coordinator.transaction.TransactionCoordinator");
        add("metadata", APACHE + "metadata");
        add("metadata.controller", "kafka.controller", APACHE + "controller.QuorumController");
        add("metadata.quorum", "kafka.raft", APACHE + "raft.KafkaRaftClient");
        add("storage", "kafka.log.LogManager", "kafka.log.UnifiedLog", STORAGE + "LogManager", STORAGE + "UnifiedLog");
        add(
                "storage.compaction",
                "kafka.log.LogCleaner",
                STORAGE + "LogCleaner",
                STORAGE + "LogCleaner$CleanerThread",
                STORAGE + "Cleaner");
        add("storage.recovery", "kafka.log.LogLoader", STORAGE + "LogLoader");
    }

    /** @param distance 0 if the level is that of the logger itself, 1 of a package, 2 of all of Kafka */
    private record InheritedLevel(Level level, int distance) {}

    private KafkaLoggerNames() {}

    private static void add(String own, String... ofKafka) {
        BY_OWN_NAME.put("io.barnabas." + own, List.of(ofKafka));
        Collections.addAll(ALL, ofKafka);
    }

    static Set<String> all() {
        return Collections.unmodifiableSet(ALL);
    }

    static Set<String> ownNames() {
        return Collections.unmodifiableSet(BY_OWN_NAME.keySet());
    }

    /** Whether a name is of Kafka's server, and changes nothing here. Plugins bring the loggers of kafka-clients. */
    static boolean hasNoEffect(String name) {
        return (name.startsWith("kafka.") || name.startsWith(APACHE))
                && !name.startsWith(APACHE + "common.")
                && !name.startsWith(APACHE + "clients.")
                && ALL.stream().noneMatch(known -> covers(name, known));
    }

    /** Whether the first name is the second, or one of its packages. */
    static boolean covers(String parent, String name) {
        return name.equals(parent) || name.startsWith(parent + ".");
    }

    /** The level that Kafka's names give to one of {@link #ownNames}: the nearest, and of several the most verbose. */
    static Optional<Level> levelOf(String own, Map<String, Level> chosen) {
        return BY_OWN_NAME.get(own).stream()
                .flatMap(name -> inherited(name, chosen).stream())
                .min(Comparator.comparingInt(InheritedLevel::distance)
                        .thenComparingInt(found -> found.level().intValue()))
                .map(InheritedLevel::level);
    }

    private static Optional<InheritedLevel> inherited(String name, Map<String, Level> chosen) {
        if (chosen.containsKey(name)) {
            return Optional.of(new InheritedLevel(chosen.get(name), 0));
        }
        return chosen.keySet().stream()
                .filter(parent -> covers(parent, name))
                .max(Comparator.comparingInt(String::length))
                .map(parent -> new InheritedLevel(chosen.get(parent), GENERAL.contains(parent) ? 2 : 1));
    }
}
