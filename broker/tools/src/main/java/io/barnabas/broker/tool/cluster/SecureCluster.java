package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.access.AclAdmin;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ScramAlgorithm;
import io.barnabas.broker.controlplane.quorum.InitialUsers;
import io.barnabas.broker.security.users.ScramRecords;
import io.barnabas.broker.text.ShellWords;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.broker.tool.security.LoginFiles;
import io.barnabas.broker.tool.security.SecretFiles;
import io.barnabas.protocol.acl.AclBinding;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.ResourcePattern;

/** What {@code barnabas cluster start --secure} adds to a cluster on this machine. */
record SecureCluster(LocalCluster cluster) {
    private static final String ADMIN = "admin";
    private static final String SUPER_USERS = "super.users";

    static boolean exists(LocalCluster cluster) {
        return !cluster.settings(cluster.nodes().get(0))
                .text("authorizer.class.name")
                .isEmpty();
    }

    private Path secrets() {
        return cluster.home().resolve("secrets");
    }

    private Path authorityFile() {
        return cluster.home().resolve("ca.pem");
    }

    private Path librdkafkaFile() {
        return cluster.home().resolve("admin-librdkafka.conf");
    }

    /** Writes the certificates, the administrator's files and the configuration of new nodes. */
    void create(List<NodePorts> ports, NodeOverrides toCome) throws IOException, InterruptedException {
        var metricsToken = SecretFiles.generate();
        toCome.checkWith(cluster.configuration(1, ports, listeners(ports.get(0)))
                + security(ports.size(), secrets().resolve("node-1.p12"), SecretFiles.generate(), metricsToken));
        var authority = CertificateAuthority.create(SecretFiles.folder(secrets()));
        Files.writeString(authorityFile(), authority.certificate());
        SecretFiles.write(secrets().resolve("metrics.token"), metricsToken + "\n");
        List<String> configurations = new ArrayList<>();
        for (int id = 1; id <= ports.size(); id++) {
            var keystore = secrets().resolve("node-" + id + ".p12");
            var password = authority.issue("node-" + id, keystore);
            configurations.add(cluster.configuration(id, ports, listeners(ports.get(id - 1)))
                    + security(ports.size(), keystore, password, metricsToken));
            SecretFiles.folder(cluster.directory(id));
        }
        cluster.format(ports, configurations);
        createAdministrator(ports, configurations);
        cluster.begin();
        for (int id = 1; id <= ports.size(); id++) {
            SecretFiles.write(cluster.file(id), configurations.get(id - 1));
        }
        cluster.complete();
    }

    /** Whether the cluster was created with --secure, and so can sign the certificate of another node. */
    boolean hasAuthority() {
        return CertificateAuthority.exists(secrets()) && exists(cluster);
    }

    /** Creates the certificate and the private directory of one more node, and puts the keystore into its file. */
    void equip(int id, NodeFile file) throws IOException, InterruptedException {
        var keystore = secrets().resolve("node-" + id + ".p12");
        var authority = CertificateAuthority.open(secrets());
        try {
            file.set("ssl.keystore.location", keystore)
                    .set("ssl.keystore.password", authority.issue("node-" + id, keystore));
        } finally {
            authority.discard();
        }
        SecretFiles.folder(cluster.directory(id));
    }

    /** Nodes read super.users only when they start. Until then, an ACL gives the new node its rights. */
    void admit(int id, Client client) throws IOException, InterruptedException {
        changeSuperUsers(users -> users.add(principal(id)));
        writeServers();
        ClusterMembership.change(client.clock(), () -> new AclAdmin(client).create(List.of(rights(id))));
    }

    void dismiss(int id, Client client) throws IOException, InterruptedException {
        changeSuperUsers(users -> users.remove(principal(id)));
        writeServers();
        ClusterMembership.change(client.clock(), () -> new AclAdmin(client).delete(List.of(rights(id))));
    }

    /** The nodes that the administrator's files named at first may all be removed. */
    private void writeServers() throws IOException {
        var servers = cluster.addresses("SASL_SSL").values().stream()
                .map(HostPort::toString)
                .collect(Collectors.joining(","));
        for (var file : List.of(cluster.adminFile(), librdkafkaFile())) {
            if (Files.exists(file)) {
                new NodeFile(file).set("bootstrap.servers", servers).write(file);
            }
        }
    }

    private static String principal(int id) {
        return "User:CN=node-" + id;
    }

    private static AclBinding rights(int id) {
        return new AclBinding(
                ResourcePattern.CLUSTER, principal(id), AclBinding.WILDCARD, AclOperation.ALL, AclPermission.ALLOW);
    }

    private void changeSuperUsers(Predicate<Set<String>> change) throws IOException {
        for (int id : cluster.nodes()) {
            var users = Stream.of(cluster.settings(id).text(SUPER_USERS).split(";", -1))
                    .map(String::strip)
                    .filter(user -> !user.isEmpty())
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            if (change.test(users)) {
                new NodeFile(cluster.file(id))
                        .set(SUPER_USERS, String.join(";", users))
                        .write(cluster.file(id));
            }
        }
    }

    private void createAdministrator(List<NodePorts> ports, List<String> configurations) throws IOException {
        var password = SecretFiles.generate();
        var credentials = Stream.of(ScramAlgorithm.values())
                .map(mechanism -> ScramRecords.of(mechanism, ADMIN, password))
                .toList();
        for (var configuration : configurations) {
            InitialUsers.write(LocalCluster.parsed(configuration), credentials);
        }
        var servers = ports.stream().map(own -> "127.0.0.1:" + own.clients()).collect(Collectors.joining(","));
        var files = new LoginFiles(
                LoginFiles.connection(servers, authorityFile()), ADMIN, password, List.of(ScramAlgorithm.values()));
        SecretFiles.write(cluster.adminFile(), files.forJava());
        SecretFiles.write(librdkafkaFile(), files.forLibrdkafka());
    }

    private static String listeners(NodePorts ports) {
        return String.format(Locale.ROOT, """
                listeners=SASL_SSL://127.0.0.1:%d,BROKER://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d
                listener.security.protocol.map=SASL_SSL:SASL_SSL,BROKER:SSL,CONTROLLER:SSL
                inter.broker.listener.name=BROKER
                admin.listeners=https://127.0.0.1:%d""", ports.clients(), ports.brokers(), ports.controller(), ports.page());
    }

    private String security(int nodes, Path keystore, String password, String metricsToken) {
        return String.format(
                Locale.ROOT,
                """

                ssl.keystore.type=PKCS12
                ssl.keystore.location=%1$s
                ssl.keystore.password=%2$s
                ssl.truststore.type=PEM
                ssl.truststore.location=%3$s
                # Nodes prove who they are with their certificates, and clients with passwords.
                listener.name.broker.ssl.client.auth=required
                listener.name.controller.ssl.client.auth=required
                sasl.enabled.mechanisms=SCRAM-SHA-512,SCRAM-SHA-256
                listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=%4$s
                listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=%4$s
                # Everybody but these needs an ACL.
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:%5$s;%6$s
                admin.metrics.token=%7$s
                """,
                ClientFile.escaped(keystore.toString()),
                password,
                ClientFile.escaped(authorityFile().toString()),
                "org.apache.kafka.common.security.scram.ScramLoginModule required;",
                ADMIN,
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(SecureCluster::principal)
                        .collect(Collectors.joining(";")),
                metricsToken);
    }

    /** What to type next. It has no secret, because it may end up in the log of a build. */
    String nextSteps(boolean isNew) {
        var export = ShellWords.export(ClientFile.VARIABLE, cluster.adminFile().toString());
        if (!isNew) {
            return "To work as " + ADMIN + ": " + export + "\n";
        }
        return String.format(
                Locale.ROOT, """

                Clients need TLS and a password. Work as the user %s, and add one for an application:

                    %s
                    barnabas topic create orders
                    barnabas user add alice --write-java alice.properties
                    barnabas acl allow alice producer topic:orders

                Kafka's Java clients and scripts read the same file. For librdkafka:

                    kcat -F %s -L

                The web UI asks for the user and the password in these files. Its certificate is signed by %s.
                """, ADMIN, export, NodeProcesses.shellWord(librdkafkaFile()), authorityFile());
    }
}
