package io.barnabas.compat.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.Product;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.errors.AuthenticationException;

/**
 * Three nodes with ACLs, and with TLS on every port. Users log in with SCRAM on one listener. On the other, which
 * {@link #side} uses as a super user, a certificate names the client.
 */
record SecuredSide(ChildCluster cluster, Side side, Map<String, String> trust) implements AutoCloseable {
    static final String ADMIN = "admin";

    private static final String LISTENER = "USERS";
    private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_512;

    static SecuredSide started(Product product, Path home, TestAuthority authority) throws IOException {
        var ofNodes = authority.node("CN=node").settings(Format.PKCS12);
        var settings = new HashMap<>(ofNodes);
        settings.putAll(Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:CN=node;User:" + ADMIN,
                "ssl.client.auth",
                "required",
                "listener.name.users.sasl.enabled.mechanisms",
                SCRAM.mechanismName(),
                "listener.name.users.scram-sha-512.sasl.jaas.config",
                JaasLookup.SCRAM_MODULE + " required;",
                "min.insync.replicas",
                "2"));
        var extras = Extras.NONE
                .withListener("PLAINTEXT", "SSL")
                .withListener("CONTROLLER", "SSL")
                .withListener(LISTENER, "SASL_SSL");
        var cluster = product == Product.BARNABAS
                ? TwoClusters.barnabas(home, 3, extras, settings)
                : TwoClusters.kafka(home, 3, extras, settings);
        ofNodes.put("security.protocol", "SSL");
        return new SecuredSide(
                cluster, new Side(cluster.nodes(), cluster.bootstrapServers(), ofNodes), authority.trust(Format.JKS));
    }

    static String password(String user) {
        return "secret-of-" + user;
    }

    /** Returns when each node lets the user in. */
    void addUser(String user) throws Exception {
        var credential = new UserScramCredentialUpsertion(user, new ScramCredentialInfo(SCRAM, 4_096), password(user));
        side.admin().alterUserScramCredentials(List.of(credential)).all().get();
        for (var node : cluster.nodes()) {
            var settings = login(user);
            settings.put("bootstrap.servers", node.bootstrapServers(LISTENER));
            Side.await(user + " can log in", () -> isAdmitted(settings));
        }
    }

    private static boolean isAdmitted(Properties settings) throws InterruptedException, ExecutionException {
        try (var admin = Admin.create(settings)) {
            return admin.describeCluster().clusterId().get() != null;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthenticationException) {
                return false;
            }
            throw e;
        }
    }

    /** The settings of a user's Java clients. */
    Properties login(String user) {
        var settings = new Properties();
        settings.putAll(trust);
        settings.put("bootstrap.servers", cluster.bootstrapServers(LISTENER));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", SCRAM.mechanismName());
        settings.put(
                "sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s\";"
                        .formatted(JaasLookup.SCRAM_MODULE, user, password(user)));
        return settings;
    }

    /** Adds a user, and writes its client file. */
    void addUser(String user, Path file) throws Exception {
        addUser(user);
        try (var out = Files.newBufferedWriter(file)) {
            login(user).store(out, null);
        }
    }

    @Override
    public void close() {
        side.close();
    }
}
