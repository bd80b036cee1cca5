package io.barnabas.broker.security.acl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.format.DirectoryIdentity;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.message.SaslHandshakeResponse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Three nodes in this JVM with ACLs, and with SASL/PLAIN on all listeners. Each node can be started alone. */
final class GuardedNodes implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);
    /** The nodes are this super user. */
    static final String ADMIN = "admin";
    /** Is part of every password. */
    static final String SECRET = "s3cr3t";

    private final Path home;
    private final List<Integer> ports = FreePorts.take(2 * IDS.size());
    private final Map<String, String> settings = new HashMap<>();
    private final Map<Integer, CompletableFuture<TestBroker>> nodes = new HashMap<>();

    GuardedNodes(Path home, List<String> users, Map<String, String> overrides) throws IOException {
        this.home = home;
        var clusterId = Uuid.random().toString();
        for (int id : IDS) {
            DirectoryIdentity.format(home.resolve("node-" + id), clusterId, id, Uuid.random());
        }
        var jaas = "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=" + SECRET
                + " user_admin=" + SECRET
                + users.stream().map(user -> " user_" + user + "=" + SECRET).collect(Collectors.joining()) + ";";
        settings.put(
                "controller.quorum.voters",
                IDS.stream().map(id -> id + "@localhost:" + controllerPort(id)).collect(Collectors.joining(",")));
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:" + ADMIN);
        settings.put("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
        settings.put("inter.broker.listener.name", "PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.controller.protocol", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put("listener.name.controller.plain.sasl.jaas.config", jaas);
        settings.put("listener.name.plaintext.plain.sasl.jaas.config", jaas);
        settings.put("controlled.shutdown.enable", "false");
        settings.putAll(overrides);
    }

    int brokerPort(int id) {
        return ports.get(id - 1);
    }

    int controllerPort(int id) {
        return ports.get(IDS.size() + id - 1);
    }

    /** Does not wait, because a node becomes ready only when another one runs. */
    void launch(int id) {
        var own = new HashMap<>(settings);
        own.put("node.id", Integer.toString(id));
        own.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:" + brokerPort(id) + ",CONTROLLER://127.0.0.1:" + controllerPort(id));
        nodes.computeIfAbsent(
                id,
                absent -> CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return TestBroker.start(home.resolve("node-" + id), own);
                            } catch (Exception e) {
                                throw new CompletionException(e);
                            }
                        },
                        task -> new Thread(task, "start-" + id).start()));
    }

    void startAll() {
        IDS.forEach(this::launch);
        nodes.values().forEach(CompletableFuture::join);
    }

    void stop(int... ids) {
        IntStream.of(ids)
                .mapToObj(nodes::remove)
                .map(node -> node.thenAcceptAsync(TestBroker::close))
                .toList()
                .forEach(CompletableFuture::join);
    }

    static RawClient logIn(String user, int port) throws IOException {
        var client = new RawClient(port);
        client.call(new SaslHandshakeRequest().mechanism("PLAIN"), 1, SaslHandshakeResponse.class);
        var token = ("\0" + user + "\0" + SECRET).getBytes(UTF_8);
        assertEquals(
                0,
                client.call(new SaslAuthenticateRequest().authBytes(token), 2, SaslAuthenticateResponse.class)
                        .errorCode());
        return client;
    }

    @Override
    public void close() {
        stop(nodes.keySet().stream().mapToInt(id -> id).toArray());
    }
}
