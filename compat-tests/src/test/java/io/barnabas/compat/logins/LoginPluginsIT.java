package io.barnabas.compat.logins;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

import com.fasterxml.jackson.annotation.JsonView;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.client.security.JaasLookup;
import io.barnabas.broker.client.security.OAuthClient;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.ChildCluster;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.cluster.Role;
import io.barnabas.compat.plugins.SamplePlugins;
import io.barnabas.compat.plugins.sample.DirectoryHandler;
import io.barnabas.compat.plugins.sample.NameValidator;
import io.barnabas.compat.plugins.sample.TeamBuilder;
import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.Admin;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.compat.logins.PluginVisit.ACCEPTED;
import static io.barnabas.compat.logins.PluginVisit.PASSWORD;
import static io.barnabas.compat.logins.PluginVisit.as;
import static io.barnabas.compat.logins.PluginVisit.mechanism;
import static io.barnabas.compat.logins.PluginVisit.outcome;
import static io.barnabas.compat.logins.PluginVisit.with;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The same handlers and the same principal builder on both products. The controller is a node of its own. */
@Tag("slow")
class LoginPluginsIT {
    private static final String PLAIN = "PLAIN";
    private static final String SCRAM = "SCRAM-SHA-256";
    private static final String OAUTH = "OAUTHBEARER";
    private static final List<String> MECHANISMS = List.of(PLAIN, SCRAM, OAUTH);
    private static final List<String> SUPER_USERS = List.of("admin", "boss", "unwritable", "unreadable");

    @TempDir
    private Path folder;

    @Test
    void clientsGetKafkasAnswers() {
        InThisJvm.quiet();
        var both = KafkaAnswers.of(LoginPluginsIT.class).play("logins", this::play);
        assertEquals(String.join("\n", both.kafka()), String.join("\n", both.peer()));
    }

    private List<String> play(Product product) throws Exception {
        var home = Files.createDirectory(folder.resolve(product.name()));
        var authority = new TestAuthority(home);
        var nodes = Extras.NONE
                .withListener("HANDLED", "SASL_PLAINTEXT")
                .withListener("STOCK", "SASL_PLAINTEXT")
                .withListener("VALIDATED", "SASL_SSL")
                .withListener("TLS", "SSL")
                .withListener("OPEN", "PLAINTEXT")
                .withScramUser(SCRAM, "alice", PASSWORD)
                .prepare(product, home, List.of(Role.CONTROLLER, Role.BROKER), null, settings(authority));
        try (var cluster = ChildCluster.started(nodes)) {
            var broker = cluster.node(2);
            var answers = new ArrayList<String>();
            handlers(broker.port("HANDLED"), answers);
            secondLogins(broker.port("HANDLED"), answers);
            storedUsers(broker.port("STOCK"), answers);
            forwarding(broker, answers);
            overTls(broker, authority, answers);
            return answers;
        }
    }

    private static Map<String, String> settings(TestAuthority authority) {
        var settings = new HashMap<>(authority.node("CN=broker").settings(Format.PEM));
        settings.put("principal.builder.class", TeamBuilder.class.getName());
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put(
                "super.users",
                "Team:CONTROLLER/127.0.0.1;Team:PLAINTEXT/127.0.0.1"
                        + SUPER_USERS.stream()
                                .map(user -> ";Team:HANDLED/PlainSaslServer/" + user)
                                .collect(Collectors.joining()));
        settings.put("delegation.token.secret.key", "key");
        settings.put("connection.failed.authentication.delay.ms", "0");
        settings.put("sasl.enabled.mechanisms", String.join(",", MECHANISMS));
        var ofNode = "unsecuredLoginStringClaim_sub=unused ";
        for (var name : MECHANISMS) {
            settings.putAll(
                    mechanism("handled", name, DirectoryHandler.class.getName(), ofNode + "shared=" + PASSWORD));
            settings.putAll(mechanism("stock", name, null, ofNode + "user_alice=" + PASSWORD));
        }
        settings.put("listener.name.validated.sasl.enabled.mechanisms", OAUTH);
        settings.putAll(
                mechanism("validated", OAUTH, OAuthProvider.CLASSES + "OAuthBearerValidatorCallbackHandler", ofNode));
        settings.put("listener.name.validated.sasl.oauthbearer.jwt.validator.class", NameValidator.class.getName());
        settings.put("listener.name.tls.ssl.client.auth", "required");
        settings.put("ssl.principal.mapping.rules", "RULE:^CN=nobody$/nobody/");
        return SamplePlugins.with(settings, ObjectMapper.class, JsonParser.class, JsonView.class, JwtClaims.class);
    }

    private static void handlers(int port, List<String> answers) throws IOException {
        for (var name : MECHANISMS) {
            for (var user : List.of("alice", "bob", "unknown", "locked", "offline", "buggy", "unbuildable")) {
                answers.add(name + " " + user + ": " + outcome(port, as(name, user)));
            }
        }
        for (var name : List.of(PLAIN, SCRAM)) {
            answers.add(
                    name + " guess: " + outcome(port, with(name, Map.of("username", "alice", "password", "guess"))));
        }
        for (var tenant : List.of("shop", "closed", "ignored")) {
            answers.add("tenant " + tenant + ": "
                    + outcome(port, OAuthClient.withToken("alice", Map.of("tenant", tenant))));
        }
    }

    private static void secondLogins(int port, List<String> answers) throws IOException {
        for (var user : List.of("alice", "bob", "locked")) {
            try (var visit = new PluginVisit(port)) {
                assertEquals(ACCEPTED, visit.logIn(as(OAUTH, "alice")));
                answers.add("again as " + user + ": " + visit.logIn(as(OAUTH, user)));
            }
        }
    }

    private static void storedUsers(int port, List<String> answers) throws IOException {
        for (var name : List.of(PLAIN, SCRAM)) {
            for (var user : List.of("alice", "bob")) {
                answers.add("stored " + name + " " + user + ": " + outcome(port, as(name, user)));
            }
        }
        answers.add("unsigned: " + outcome(port, with(OAUTH, Map.of("unsecuredLoginStringClaim_sub", "alice"))));
        answers.add("unknown token: " + outcome(port, withToken("alice", PASSWORD)));
        try (var visit = new PluginVisit(port)) {
            visit.logIn(as(SCRAM, "alice"));
            var token = visit.createToken();
            var holder = withToken(token.tokenId(), Base64.getEncoder().encodeToString(token.hmac()));
            Wait.until(() -> !outcome(port, holder).contains("invalid credentials"));
            answers.add("a token for a token: " + outcome(port, holder));
        }
    }

    private static ClientMechanism withToken(String id, String password) {
        return with(SCRAM, Map.of("username", id, "password", password, "tokenauth", "true"));
    }

    private static void forwarding(ChildBroker broker, List<String> answers) throws IOException {
        for (var user : SUPER_USERS) {
            try (var visit = new PluginVisit(broker.port("HANDLED"))) {
                answers.add("forwarded for " + user + ": " + visit.logIn(as(PLAIN, user)) + ", error "
                        + visit.deleteMissingTopic());
            }
        }
        try (var superUser = new PluginVisit(broker.port());
                var other = new PluginVisit(broker.port("OPEN"))) {
            answers.add("forwarded without a login: errors " + superUser.deleteMissingTopic() + " and "
                    + other.deleteMissingTopic());
            answers.add(
                    "a token without a login: error " + superUser.createToken().errorCode());
        }
    }

    private static void overTls(ChildBroker broker, TestAuthority authority, List<String> answers)
            throws InterruptedException {
        var client = new HashMap<String, Object>(authority.client("CN=alice").settings(Format.PEM));
        client.put("bootstrap.servers", broker.bootstrapServers("TLS"));
        client.put("security.protocol", "SSL");
        answers.add("certificate: " + principalOf(client));
        client.put("bootstrap.servers", broker.bootstrapServers("VALIDATED"));
        client.put("security.protocol", "SASL_SSL");
        client.put("sasl.mechanism", OAUTH);
        client.put("sasl.login.callback.handler.class", JavaVisits.GivenToken.class.getName());
        for (var user : List.of("alice", "unknown")) {
            client.put("sasl.jaas.config", JaasLookup.OAUTH_MODULE + " required token=" + user + ";");
            answers.add("validator " + user + ": " + principalOf(client));
        }
    }

    private static String principalOf(Map<String, Object> client) throws InterruptedException {
        try (var admin = Admin.create(client)) {
            return admin.createDelegationToken()
                    .delegationToken()
                    .get()
                    .tokenInfo()
                    .ownerAsString();
        } catch (ExecutionException e) {
            return e.getCause().getMessage();
        }
    }
}
