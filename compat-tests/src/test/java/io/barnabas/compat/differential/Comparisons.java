package io.barnabas.compat.differential;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.Extras;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

/** Turns scenarios into tests, and runs the brokers that they need. */
final class Comparisons {
    /** Only scenarios whose names contain a match are run. */
    static final Pattern WANTED = Pattern.compile(System.getProperty("scenario", ""));

    /** Low limits, so that scenarios need neither long waits nor many members. */
    private static final Map<String, String> SETTINGS = Map.of(
            "group.max.size", "4",
            "group.consumer.max.size", "3",
            "group.share.max.size", "4",
            "group.share.assignment.interval.ms", "0",
            "group.min.session.timeout.ms", "300",
            "group.consumer.min.session.timeout.ms", "500",
            "group.consumer.min.heartbeat.interval.ms", "100",
            "transaction.abort.timed.out.transaction.cleanup.interval.ms", "20");

    /**
     * Five minutes after their start, brokers begin to delete and add records of {@code __share_group_state}. Scenarios
     * compare that log from offset 0, however long the earlier ones have taken.
     */
    private static final List<String> SHARE_STATE_TIMERS = List.of(
            "share.coordinator.state.topic.prune.interval.ms", "share.coordinator.cold.partition.snapshot.interval.ms");

    private final KafkaAnswers answers;
    private final Path home;
    private final SetUp setUp;
    private final Map<Map<String, String>, CompletableFuture<BrokerPair>> pairs = new HashMap<>();
    private int pairsStarted;

    Comparisons(KafkaAnswers answers, Path home, SetUp setUp) {
        this.answers = answers;
        this.home = home;
        this.setUp = setUp;
    }

    /**
     * Returns a test for each scenario. The brokers end when the stream is closed.
     *
     * @param whenEqual gets the transcript of each scenario that has passed
     */
    Stream<DynamicTest> of(List<Scenario> scenarios, BiConsumer<Scenario, List<String>> whenEqual) {
        var wanted = scenarios.stream()
                .filter(scenario -> WANTED.matcher(scenario.name()).find())
                .toList();
        return IntStream.range(0, wanted.size())
                .mapToObj(i -> limited(wanted.get(i).name(), () -> {
                    var scenario = wanted.get(i);
                    var results = pair(wanted.subList(i, wanted.size()))
                            .play(scenario.name(), broker -> scenario.transcriptOn(broker)
                                    .lines());
                    assertEquals("", Transcript.difference(results));
                    whenEqual.accept(scenario, results.kafka());
                }))
                .onClose(() -> pairs.values().forEach(Comparisons::close));
    }

    /** Returns the brokers for the next scenario, and starts those for the following one. */
    private BrokerPair pair(List<Scenario> left) {
        var needed = left.stream().map(Scenario::settings).distinct().toList();
        for (var over : Set.copyOf(pairs.keySet())) {
            if (!needed.contains(over)) {
                close(pairs.remove(over));
            }
        }
        needed.stream().limit(2).forEach(settings -> pairs.computeIfAbsent(settings, this::start));
        return pairs.get(needed.get(0)).join();
    }

    private CompletableFuture<BrokerPair> start(Map<String, String> settings) {
        var all = new HashMap<>(SETTINGS);
        SHARE_STATE_TIMERS.forEach(key -> all.put(key, Integer.toString(Integer.MAX_VALUE)));
        all.putAll(settings);
        var folder = home.resolve("pair-" + ++pairsStarted);
        return CompletableFuture.supplyAsync(
                () -> BrokerPair.started(answers, folder, setUp, all, Extras.NONE),
                task -> new Thread(task, "next-brokers").start());
    }

    /** If the brokers did not start, the tests that needed them have failed already. */
    private static void close(CompletableFuture<BrokerPair> pair) {
        pair.thenAccept(BrokerPair::close).exceptionally(failure -> null).join();
    }

    /** JUnit's default timeout does not apply to dynamic tests. */
    private static DynamicTest limited(String name, Executable test) {
        return DynamicTest.dynamicTest(name, () -> assertTimeoutPreemptively(Duration.ofMinutes(5), test));
    }
}
