package io.barnabas.broker.tool.cluster;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.broker.client.security.Scram;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.controlplane.quorum.InitialUsers;
import io.barnabas.broker.security.users.ScramRecords;
import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.broker.tool.security.LoginFiles;
import io.barnabas.broker.tool.security.Secrets;

/** What {@code barnabas cluster start --secure} adds to a cluster on this machine. */
record SecureCluster(LocalCluster cluster) {
    private static final String ADMIN = "admin";

    static boolean exists(LocalCluster cluster) {
        return !cluster.settings(1).text("authorizer.class.name").isEmpty();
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
    void create(List<NodePorts> ports) throws IOException, InterruptedException {
        var authority = Authority.create(Secrets.folder(secrets()));
        Files.writeString(authorityFile(), authority.certificate());
        var metricsToken = Secrets.generate();
        Secrets.write(secrets().resolve("metrics.token"), metricsToken + "\n");
        List<String> configurations = new ArrayList<>();
        for (int id = 1; id <= ports.size(); id++) {
            var keystore = secrets().resolve("node-" + id + ".p12");
            var password = authority.issue("node-" + id, keystore);
            configurations.add(cluster.configuration(id, ports, listeners(ports.get(id - 1)))
                    + security(ports.size(), keystore, password, metricsToken));
            Secrets.folder(cluster.directory(id));
        }
        cluster.format(ports.size());
        createAdministrator(ports, configurations);
        // Write these files last, because a node with this file counts as complete.
        for (int id = ports.size(); id > 0; id--) {
            Secrets.write(cluster.file(id), configurations.get(id - 1));
        }
    }

    private void createAdministrator(List<NodePorts> ports, List<String> configurations) throws IOException {
        var password = Secrets.generate();
        var credentials = Stream.of(Scram.values())
                .map(mechanism -> ScramRecords.of(mechanism, ADMIN, password))
                .toList();
        for (var configuration : configurations) {
            InitialUsers.write(parsed(configuration), credentials);
        }
        var servers = ports.stream().map(own -> "127.0.0.1:" + own.clients()).collect(Collectors.joining(","));
        var files = new LoginFiles(
                LoginFiles.connection(servers, authorityFile()), ADMIN, password, List.of(Scram.values()));
        Secrets.write(cluster.adminFile(), files.forJava());
        Secrets.write(librdkafkaFile(), files.forLibrdkafka());
    }

    private static BrokerConfig parsed(String configuration) throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(configuration));
        return BrokerConfig.of(properties.stringPropertyNames().stream()
                .collect(Collectors.toMap(key -> key, properties::getProperty)));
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
                        .mapToObj(id -> "User:CN=node-" + id)
                        .collect(Collectors.joining(";")),
                metricsToken);
    }

    /** What to type next. It has no secret, because it may end up in the log of a build. */
    String nextSteps(boolean isNew) {
        var export = "export " + ClientFile.VARIABLE + "=" + NodeProcesses.shellWord(cluster.adminFile());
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

                The web page asks for the user and the password in these files. Its certificate is signed by %s.
                """, ADMIN, export, NodeProcesses.shellWord(librdkafkaFile()), authorityFile());
    }
}
