package io.barnabas.compat.faults;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * TLS on every link. Controllers know each other by certificates. Brokers and workloads log in with SCRAM, in sessions
 * so short that each fault meets some that end. Only nodes and the operator are super users.
 */
final class FullSecurity implements Security {
    private static final String SCRAM = "SCRAM-SHA-256";
    private static final String PASSWORD = "secret";
    private static final String NODE = "node";
    private static final String SESSION_MS = "10000";
    /** How the names of the workloads' topics, groups and transactional ids begin. */
    private static final List<String> PREFIXES = List.of(FaultMatrix.WARM_UP, FaultMatrix.RUN);

    private final TestAuthority authority;
    private final Map<String, String> trust;
    private final SSLContext ofProbes = SSLContext.getInstance("TLS");

    FullSecurity(Path folder) throws GeneralSecurityException {
        authority = new TestAuthority(folder);
        trust = authority.trust(Format.PEM);
        var probe = SecuritySettings.of(authority.client("CN=probe").settings(Format.PEM));
        ofProbes.init(KeyStores.keyManagers(probe), KeyStores.trustManagers(probe), null);
    }

    private static String name(User user) {
        return user.name().toLowerCase(Locale.ROOT);
    }

    private static String jaas(String module, String user) {
        return module + " required username=\"" + user + "\" password=\"" + PASSWORD + "\";";
    }

    @Override
    public Map<String, String> ofNode(String host) {
        var settings = new HashMap<>(authority.node("CN=" + NODE, host).settings(Format.PEM));
        settings.put("listener.security.protocol.map", "PLAINTEXT:SASL_SSL,CONTROLLER:SSL");
        settings.put("inter.broker.listener.name", "PLAINTEXT");
        settings.put("listener.name.controller.ssl.client.auth", "required");
        settings.put("sasl.enabled.mechanisms", "PLAIN," + SCRAM);
        settings.put("sasl.mechanism.inter.broker.protocol", SCRAM);
        settings.put("listener.name.plaintext.scram-sha-256.sasl.jaas.config", jaas(JaasLookup.SCRAM_MODULE, NODE));
        settings.put("listener.name.plaintext.scram-sha-256.connections.max.reauth.ms", SESSION_MS);
        settings.put(
                "listener.name.plaintext.plain.sasl.jaas.config",
                Stream.of(User.OPERATOR, User.PROBE, User.IDLER)
                        .map(user -> " user_" + name(user) + "=\"" + PASSWORD + "\"")
                        .collect(Collectors.joining("", JaasLookup.PLAIN_MODULE + " required", ";")));
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:CN=" + NODE + ";User:" + NODE + ";User:operator");
        return settings;
    }

    @Override
    public List<String> firstUsers() {
        return List.of(SCRAM + "=[name=" + NODE + ",password=" + PASSWORD + "]");
    }

    @Override
    public Map<String, String> ofClient(User user) {
        boolean isPlain = user == User.OPERATOR;
        var settings = new HashMap<>(trust);
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", isPlain ? "PLAIN" : SCRAM);
        settings.put("sasl.jaas.config", jaas(isPlain ? JaasLookup.PLAIN_MODULE : JaasLookup.SCRAM_MODULE, name(user)));
        return settings;
    }

    @Override
    public void admitClients(Admin admin) throws Exception {
        var credential = new ScramCredentialInfo(ScramMechanism.fromMechanismName(SCRAM), 4_096);
        var users = Stream.of(User.WRITER, User.TRANSACTOR, User.READER)
                .<UserScramCredentialAlteration>map(
                        user -> new UserScramCredentialUpsertion(name(user), credential, PASSWORD))
                .toList();
        admin.alterUserScramCredentials(users).all().get(30, TimeUnit.SECONDS);
        var acls = new ArrayList<AclBinding>();
        for (var prefix : PREFIXES) {
            var topics = new ResourcePattern(ResourceType.TOPIC, prefix, PatternType.PREFIXED);
            var groups = new ResourcePattern(ResourceType.GROUP, prefix, PatternType.PREFIXED);
            var ids = new ResourcePattern(ResourceType.TRANSACTIONAL_ID, prefix, PatternType.PREFIXED);
            acls.add(allow(User.WRITER, AclOperation.WRITE, topics));
            acls.add(allow(User.READER, AclOperation.READ, topics));
            acls.add(allow(User.READER, AclOperation.READ, groups));
            acls.add(allow(User.TRANSACTOR, AclOperation.WRITE, topics));
            acls.add(allow(User.TRANSACTOR, AclOperation.WRITE, ids));
            // It commits offsets in its transactions.
            acls.add(allow(User.TRANSACTOR, AclOperation.READ, topics));
            acls.add(allow(User.TRANSACTOR, AclOperation.READ, groups));
        }
        acls.add(allow(
                User.PROBE, AclOperation.DESCRIBE, new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL)));
        admin.createAcls(acls).all().get(30, TimeUnit.SECONDS);
    }

    private static AclBinding allow(User user, AclOperation operation, ResourcePattern resources) {
        return new AclBinding(
                resources, new AccessControlEntry("User:" + name(user), "*", operation, AclPermissionType.ALLOW));
    }

    @Override
    public Socket secure(Socket connected) throws IOException {
        return ofProbes.getSocketFactory()
                .createSocket(connected, connected.getInetAddress().getHostAddress(), connected.getPort(), true);
    }

    @Override
    public Optional<String> plainLogin(User user, int port) {
        return port == Node.PORT ? Optional.of("\0" + name(user) + "\0" + PASSWORD) : Optional.empty();
    }
}
