package io.barnabas.compat.logins;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.compat.logins.Attempt.Expected;
import io.barnabas.compat.logins.Attempt.Login;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;

import static io.barnabas.broker.testing.TestAuthority.prefixed;
import static io.barnabas.compat.logins.Attempt.Expected.ALICE;
import static io.barnabas.compat.logins.Attempt.Expected.ALICE_TWICE;
import static io.barnabas.compat.logins.Attempt.Expected.ANONYMOUS;
import static io.barnabas.compat.logins.Attempt.Expected.LOGIN_FAILS;
import static io.barnabas.compat.logins.Attempt.Expected.TLS_FAILS;

/**
 * Apache Kafka and Barnabas with a listener for each kind of security. The topics that a client sees show who it is:
 * alice may use only {@link #TOPIC}, and ANONYMOUS is a super user.
 */
final class SecuredBrokers implements AutoCloseable {
    static final String TOPIC = "alice";
    static final String HIDDEN_TOPIC = "hidden";

    private static final String PASSWORD = "alice-secret";
    private static final String PLAIN = JaasLookup.PLAIN_MODULE + " required user_alice=\"" + PASSWORD + "\";";

    final BrokerPair pair;
    private final OAuthProvider provider;
    private final TestAuthority authority;

    /** It has the same name, so that clients show its certificates. */
    private final TestAuthority stranger;

    private final Map<ChildBroker, DelegationToken> tokens = new HashMap<>();

    SecuredBrokers(Path folder, Kdc kdc, OAuthProvider provider) {
        this.provider = provider;
        authority = new TestAuthority(folder.resolve("certificates"));
        stranger = new TestAuthority(folder.resolve("certificates"));
        var extras = Extras.NONE
                .withListener("TLS", "SSL")
                .withListener("EXPIRED", "SSL")
                .withListener("MUTUAL", "SSL")
                .withListener("LOGIN", "SASL_SSL", Kdc.HOST)
                .withListener("SHORT", "SASL_PLAINTEXT", Kdc.HOST)
                .withListener("UNSIGNED", "SASL_PLAINTEXT")
                .withJvmOption(kdc.jvmOption())
                .withJvmOption(provider.jvmOption());
        pair = BrokerPair.started(folder, SetUp.ONE_NODE, settings(kdc), extras);
    }

    private Map<String, String> settings(Kdc kdc) {
        var settings = authority.node("CN=broker", Kdc.HOST, "127.0.0.1").settings(Format.PKCS12);
        settings.putAll(Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users", "User:ANONYMOUS",
                "delegation.token.secret.key", "token-secret",
                "ssl.principal.mapping.rules", "RULE:^CN=([^,]*).*$/$1/",
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER,GSSAPI",
                "sasl.kerberos.service.name", "kafka",
                "listener.name.mutual.ssl.client.auth", "required",
                "listener.name.short.connections.max.reauth.ms", "2000",
                "listener.name.unsigned.sasl.enabled.mechanisms", "OAUTHBEARER",
                "listener.name.unsigned.oauthbearer.sasl.jaas.config", JaasLookup.OAUTH_MODULE + " required;"));
        settings.putAll(prefixed(
                "listener.name.expired.", authority.expired("CN=broker").keys(Format.PKCS12)));
        for (var prefix : List.of("listener.name.login.", "listener.name.short.")) {
            settings.putAll(prefixed(prefix + "oauthbearer.", provider.verification()));
            settings.putAll(prefixed(
                    prefix,
                    Map.of(
                            "plain.sasl.jaas.config", PLAIN,
                            "scram-sha-256.sasl.jaas.config", JaasLookup.SCRAM_MODULE + " required;",
                            "scram-sha-512.sasl.jaas.config", JaasLookup.SCRAM_MODULE + " required;",
                            "oauthbearer.sasl.jaas.config", JaasLookup.OAUTH_MODULE + " required;",
                            "gssapi.sasl.jaas.config", kdc.jaas(Kdc.BROKER))));
        }
        return settings;
    }

    /** Creates the topics, and the right, the passwords and a delegation token of alice. */
    void fill() throws Exception {
        for (var broker : List.of(pair.kafka(), pair.peer())) {
            try (var admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
                var topics = Stream.of(TOPIC, HIDDEN_TOPIC).map(name -> new NewTopic(name, 1, (short) 1));
                admin.createTopics(topics.toList()).all().get();
                var right = new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, TOPIC, PatternType.LITERAL),
                        new AccessControlEntry("User:alice", "*", AclOperation.ALL, AclPermissionType.ALLOW));
                admin.createAcls(List.of(right)).all().get();
                for (var mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
                    var user = new UserScramCredentialUpsertion(
                            "alice", new ScramCredentialInfo(mechanism, 4096), PASSWORD);
                    admin.alterUserScramCredentials(List.of(user)).all().get();
                }
            }
            var alice = new HashMap<String, Object>(authority.client("CN=alice").settings(Format.PKCS12));
            alice.putAll(Map.of("bootstrap.servers", broker.bootstrapServers("MUTUAL"), "security.protocol", "SSL"));
            try (var admin = Admin.create(alice)) {
                tokens.put(
                        broker, admin.createDelegationToken().delegationToken().get());
                // A broker applies changes in their order, so it then knows the others too.
                Wait.until(() -> !admin.describeDelegationToken()
                        .delegationTokens()
                        .get()
                        .isEmpty());
            }
        }
    }

    List<Attempt> attemptsAt(ChildBroker broker) {
        var token = tokens.get(broker);
        var tokenId = token.tokenInfo().tokenId();
        var all = new ArrayList<>(List.of(
                tls("tls", ANONYMOUS, "TLS", authority, null),
                tls("foreign-broker", TLS_FAILS, "TLS", stranger, null),
                tls("expired-broker", TLS_FAILS, "EXPIRED", authority, null),
                tls("mutual-tls", ALICE, "MUTUAL", authority, authority.client("CN=alice")),
                tls("no-certificate", TLS_FAILS, "MUTUAL", authority, null),
                tls("foreign-certificate", TLS_FAILS, "MUTUAL", authority, stranger.client("CN=alice")),
                tls("expired-certificate", TLS_FAILS, "MUTUAL", authority, authority.expired("CN=alice")),
                login("delegation-token", ALICE, Login.DELEGATION_TOKEN, tokenId, token.hmacAsBase64String()),
                login("wrong-delegation-token", LOGIN_FAILS, Login.DELEGATION_TOKEN, tokenId, PASSWORD),
                login("client-credentials", ALICE, Login.CLIENT_CREDENTIALS, "alice", PASSWORD),
                login("token", ALICE, Login.BEARER_TOKEN, "alice", provider.token()),
                login("expired-token", LOGIN_FAILS, Login.BEARER_TOKEN, "alice", provider.expiredToken()),
                login("foreign-token", LOGIN_FAILS, Login.BEARER_TOKEN, "alice", provider.foreignToken()),
                login("other-audience", LOGIN_FAILS, Login.BEARER_TOKEN, "alice", provider.tokenForAnotherService()),
                login("unsigned-token-refused", LOGIN_FAILS, Login.UNSIGNED_TOKEN, "alice", ""),
                inClear("unsigned-token", ALICE, "UNSIGNED", Login.UNSIGNED_TOKEN, ""),
                inClear("mechanism-not-enabled", LOGIN_FAILS, "UNSIGNED", Login.PLAIN, PASSWORD),
                login("kerberos", ALICE, Login.KERBEROS, "alice", "kafka"),
                login("ticket-of-other-service", LOGIN_FAILS, Login.KERBEROS, "alice", "other"),
                inClear("again-token", ALICE_TWICE, "SHORT", Login.BEARER_TOKEN, provider.token()),
                inClear("again-kerberos", ALICE_TWICE, "SHORT", Login.KERBEROS, "kafka")));
        for (var login : List.of(Login.PLAIN, Login.SCRAM_256, Login.SCRAM_512)) {
            all.add(login(login.mechanism, ALICE, login, "alice", PASSWORD));
            all.add(login("wrong-password-" + login.mechanism, LOGIN_FAILS, login, "alice", "wrong"));
            all.add(login("unknown-user-" + login.mechanism, LOGIN_FAILS, login, "bob", PASSWORD));
            all.add(inClear("again-" + login.mechanism, ALICE_TWICE, "SHORT", login, PASSWORD));
        }
        return all;
    }

    private static Attempt tls(
            String name, Expected expected, String listener, TestAuthority trusts, TestAuthority.Issued certificate) {
        return new Attempt(name, expected, listener, trusts, certificate, Login.NONE, "", "");
    }

    private Attempt login(String name, Expected expected, Login login, String user, String secret) {
        return new Attempt(name, expected, "LOGIN", authority, null, login, user, secret);
    }

    private static Attempt inClear(String name, Expected expected, String listener, Login login, String secret) {
        return new Attempt(name, expected, listener, null, null, login, "alice", secret);
    }

    @Override
    public void close() {
        pair.close();
    }
}
