package io.barnabas.compat.hostile;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.barnabas.compat.differential.Connection;
import io.barnabas.compat.differential.SampleRequest;
import io.barnabas.harness.RandomDraw;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A user with permissions on one prefix sends valid but greedy requests of every API to a node with a heap of 128 MiB. The node
 * may refuse them or close the connection. But it stays up, another user goes on working, and it starts again.
 *
 * <p>The seed chooses the order in which the pools are filled, the lists that grow, and their sizes. {@code -Dgreedy.only=REGEX}
 * runs only the steps with such a name, and {@code -Dgreedy.release=FOLDER} runs another distribution.
 */
@Tag("slow")
@Timeout(1_500)
@Tag("suite-hostile-clients")
class GreedyRequestsIT {
    private static final Pattern ONLY = Pattern.compile(System.getProperty("greedy.only", ""));
    private static final int CONNECTIONS_OF_REQUEST = 24;
    private static final int CONNECTIONS_THAT_PUSH = 200;
    private static final int INFLATIONS_OF_QUICK_RUN = 3;

    /** No records come, and the fetches need to wait only while the other user is served. */
    private static final int SHARE_FETCH_WAIT_MS = 3_000;
    /** The long test takes ten minutes with all requests, so its suite runs it with only this many. */
    private static final int REQUESTS_IN_SAMPLE = 8;

    private static final int HOARDS_IN_SAMPLE = 4;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path home;

    private final List<String> failures = new ArrayList<>();
    private GreedyNode node;
    private Random random;
    private boolean isThorough;

    @Test
    void aSmallNodeOutlivesAGreedyUser() throws IOException {
        run(1, false);
    }

    @ParameterizedTest
    @Tag("long")
    @MethodSource("seeds")
    void withEveryInflation(long seed) throws IOException {
        run(seed, true);
    }

    static List<Long> seeds() {
        return RandomDraw.sample(List.of(1L, 2L, 3L), 1);
    }

    /** When hoards follow each other, the first fills their pool, which hides what the pool forgets to count. */
    @TestFactory
    @Tag("long")
    Stream<DynamicTest> eachHoardAlone() {
        var hoards = StateHoard.all(() -> node.topicId());
        return RandomDraw.sample(hoards, HOARDS_IN_SAMPLE).stream()
                .filter(hoard -> ONLY.matcher(hoard.name()).find())
                .map(hoard -> DynamicTest.dynamicTest(hoard.name(), () -> {
                    try (var started = new GreedyNode(home.resolve("node-" + hoards.indexOf(hoard)));
                            var user = started.logIn(GreedyNode.GREEDY)) {
                        node = started;
                        node.setUp();
                        System.out.println(hoard.fill(user));
                        node.assertServesOther();
                        assertOtherCanBegin();
                        node.restart();
                    }
                }));
    }

    private void run(long seed, boolean withEveryInflation) throws IOException {
        isThorough = withEveryInflation;
        random = new Random(seed);
        try (var started = new GreedyNode(home);
                var user = started.logIn(GreedyNode.GREEDY)) {
            node = started;
            node.setUp();
            var samples = new ArrayList<>(
                    SampleRequest.about(GreedyNode.TOPIC, node.topicId(), StateHoard.LARGE, StateHoard.LARGE));
            samples.addAll(GreedyTelemetry.samples());
            assertEveryApiIsAmong(samples, user);
            for (var sample : samples) {
                if (sample.message() instanceof ShareFetchRequestData fetch) {
                    fetch.setMaxWaitMs(SHARE_FETCH_WAIT_MS);
                }
            }
            for (var hoard : StateHoard.forSamples()) {
                node.awaitSuccess(hoard.name(), () -> hoard.step().take(user, 0));
                hoard.fill(user);
            }

            var hoards = new ArrayList<>(StateHoard.all(node::topicId));
            Collections.shuffle(hoards, random);
            hoards.forEach(hoard -> step("hoard " + hoard.name(), () -> System.out.println(hoard.fill(user))));
            step("the other user begins something new", this::assertOtherCanBegin);
            var inflated = isThorough ? RandomDraw.sample(samples, REQUESTS_IN_SAMPLE) : samples;
            inflated.forEach(sample -> step("inflate " + sample.name(), () -> inflate(sample, user)));
            step("connections that push metrics", () -> pushAtOnce(user));
            step(
                    "connections that wait",
                    () -> hold(300, Connection.frame(GreedyMessages.waitingFetch(5_000), (short) 12, 0, "")));
            step("connections with long names", () -> hold(3_000, introduction()));

            assertEquals(List.of(), failures, "The node's files are in " + home);
            node.assertAlive();
            node.restart();
            node.assertServesOther();
            assertCanDelete(user);
            node.assertAlive();
        }
    }

    private static void assertEveryApiIsAmong(List<SampleRequest> samples, PlainLogin user) {
        ApiVersionsResponseData offered =
                user.ask(new ApiVersionsRequestData().setClientSoftwareName("n").setClientSoftwareVersion("1"), 3);
        var unknown = new TreeSet<Short>();
        offered.apiKeys().forEach(api -> unknown.add(api.apiKey()));
        samples.forEach(sample -> unknown.remove(sample.message().apiKey()));
        assertEquals(
                new TreeSet<>(),
                unknown,
                "APIs without a row in GuardedRequests. If one stores something, it also needs a StateHoard");
    }

    private void step(String name, Runnable greed) {
        if (!ONLY.matcher(name).find()) {
            return;
        }
        long startNanos = System.nanoTime();
        try {
            greed.run();
            node.assertServesOther();
            node.assertAlive();
        } catch (AssertionError e) {
            // The later steps may find other faults.
            failures.add(name + ": " + e.getMessage());
            System.out.println("failed: " + name + ": " + e.getMessage());
            node.restartIfEnded();
        }
        System.out.println(name + " took " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
    }

    private void assertOtherCanBegin() {
        try (var other = node.logIn(GreedyNode.OTHER)) {
            GreedyNode.beginningsOfOther()
                    .forEach((request, version) ->
                            assertEquals(Errors.NONE, other.errorOf(request, version), request::toString));
        }
    }

    /** Sends each inflation as large as the node takes it, and then the dearest on many connections at once. */
    private void inflate(SampleRequest sample, PlainLogin user) {
        ByteBuffer dearest = null;
        long mostBytes = 0;
        var inflations = new ArrayList<>(RequestInflation.of(sample));
        Collections.shuffle(inflations, random);
        for (var inflation :
                isThorough ? inflations : inflations.subList(0, Math.min(inflations.size(), INFLATIONS_OF_QUICK_RUN))) {
            int most = sample.needsCluster() ? 2_000 : 30_000;
            for (int entries = most / 2 + random.nextInt(most / 2); entries > 0; entries /= 5) {
                var frame = inflation.frame(entries);
                if (frame == null) {
                    break;
                }
                var response = user.send(frame) ? user.receive() : null;
                if (response != null) {
                    if (frame.remaining() + response.remaining() > mostBytes) {
                        mostBytes = (long) frame.remaining() + response.remaining();
                        dearest = frame;
                    }
                    break;
                }
                try {
                    node.assertServesOther();
                } catch (AssertionError e) {
                    throw new AssertionError(inflation + " with " + entries + " entries: " + e.getMessage(), e);
                }
            }
        }
        if (dearest != null && !sample.needsCluster()) {
            var crowd = crowd(isThorough ? CONNECTIONS_OF_REQUEST : CONNECTIONS_OF_REQUEST / 3, dearest);
            try {
                node.assertServesOther();
                crowd.forEach(PlainLogin::receive);
            } finally {
                crowd.forEach(PlainLogin::close);
            }
        }
    }

    private void pushAtOnce(PlainLogin user) {
        var crowd = new ArrayList<PlainLogin>();
        try {
            for (int i = 0; i < CONNECTIONS_THAT_PUSH; i++) {
                crowd.add(node.logIn(GreedyNode.GREEDY));
                crowd.get(i).send(Connection.frame(GreedyTelemetry.pushOfNewClient(user), (short) 0, 0, ""));
            }
            node.assertServesOther();
            crowd.forEach(PlainLogin::receive);
        } finally {
            crowd.forEach(PlainLogin::close);
        }
    }

    private static ByteBuffer introduction() {
        var name = "x".repeat(30_000);
        var request = new ApiVersionsRequestData().setClientSoftwareName(name).setClientSoftwareVersion(name);
        return Connection.frame(request, (short) 3, 0, name);
    }

    /** The other user works while the connections are open. */
    private void hold(int connections, ByteBuffer frame) {
        var crowd = crowd(connections, frame);
        try {
            node.assertServesOther();
        } finally {
            crowd.forEach(PlainLogin::close);
        }
    }

    private List<PlainLogin> crowd(int connections, ByteBuffer frame) {
        var crowd = new ArrayList<PlainLogin>();
        for (int i = 0; i < connections; i++) {
            crowd.add(node.logIn(GreedyNode.GREEDY));
            crowd.get(i).send(frame);
        }
        return crowd;
    }

    private void assertCanDelete(PlainLogin user) {
        user.close();
        var config = GreedyMessages.setConfig(
                GreedyMessages.OF_GROUP, List.of(StateHoard.LARGE), "streams.rack.aware.assignment.tags", null);
        assertEquals(Errors.NONE, user.errorOf(config, 1));
        var topic = new DeleteTopicsRequestData().setTimeoutMs(30_000).setTopicNames(List.of(GreedyNode.TOPIC));
        assertEquals(Errors.NONE, user.errorOf(topic, 5));
    }
}
