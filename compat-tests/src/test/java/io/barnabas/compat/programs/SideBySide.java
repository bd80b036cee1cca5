package io.barnabas.compat.programs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.barnabas.compat.cluster.BrokerPair;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.Product;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * Runs the same commands for Apache Kafka and for another product, and compares the output. The sessions are written to
 * {@code target/sessions}, one file per scenario and product.
 */
final class SideBySide implements AutoCloseable {
    private static final Pattern STANDARD_ERROR = Pattern.compile("(?s)-- standard error\n.*?(?=-- exit status)");

    private final BrokerPair brokers;
    private final Path folder;
    private final Map<String, String> settings;
    /** Created when it is first needed. */
    private ChildBroker withOwnScripts;

    private SideBySide(BrokerPair brokers, Path folder, Map<String, String> settings) {
        this.brokers = brokers;
        this.folder = folder;
        this.settings = settings;
    }

    static SideBySide started(KafkaAnswers answers, Path folder, Map<String, String> settings) {
        InThisJvm.quiet();
        return new SideBySide(BrokerPair.started(answers, folder, settings), folder, settings);
    }

    @FunctionalInterface
    interface Scenario {
        void play(Session session) throws Exception;
    }

    /** Returns a session for each product that runs. The caller must close them. */
    List<Session> sessions() {
        return brokers.running().stream().map(Session::new).toList();
    }

    /** Returns a session for the other product only. The caller must close it. */
    Session peerSession() {
        return new Session(brokers.peer());
    }

    /** Runs a scenario with both products and compares the steps. */
    void same(String name, Scenario scenario) throws Exception {
        compare(ofKafka(name, scenario), play(name, brokers.peer(), false, scenario));
    }

    /**
     * Like {@link #same}, but runs the scenario a third time, with Barnabas and its own scripts. Their error messages
     * may differ, but not the standard output and the exit status.
     */
    void sameWithOwnScripts(String name, Scenario scenario) throws Exception {
        List<String> expected = ofKafka(name, scenario);
        compare(expected, play(name, brokers.peer(), false, scenario));
        if (withOwnScripts == null) {
            withOwnScripts = ChildBroker.startedForLittleWork(Product.BARNABAS, folder.resolve("own"), settings);
        }
        compare(withoutErrors(expected), withoutErrors(play(name + "-own", withOwnScripts, true, scenario)));
    }

    private List<String> ofKafka(String name, Scenario scenario) {
        return brokers.answers().get(name, () -> play(name, brokers.kafka(), false, scenario));
    }

    private static List<String> withoutErrors(List<String> steps) {
        return steps.stream()
                .map(step -> STANDARD_ERROR.matcher(step).replaceAll(""))
                .toList();
    }

    /** Fails with the steps that differ. */
    static void compare(List<String> expected, List<String> actual) {
        assertTrue(expected.size() > 5, "the scenario has several steps");
        assertEquals(expected.size(), actual.size(), "the number of steps");
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < expected.size(); i++) {
            if (!expected.get(i).equals(actual.get(i))) {
                differences.add("Apache Kafka:\n" + expected.get(i) + "Barnabas:\n" + actual.get(i));
            }
        }
        if (!differences.isEmpty()) {
            fail(differences.size() + " steps of " + expected.size() + " differ\n" + String.join("\n", differences));
        }
    }

    private static List<String> play(String name, ChildBroker broker, boolean ownScripts, Scenario scenario)
            throws Exception {
        try (var session = new Session(List.of(broker), ownScripts)) {
            return play(name, broker.product(), session, scenario);
        }
    }

    /** Runs a scenario in a session, writes the session to a file, and returns it. */
    static List<String> play(String name, Product product, Session session, Scenario scenario) throws Exception {
        try {
            scenario.play(session);
        } finally {
            Path sessions = Files.createDirectories(Path.of("target", "sessions"));
            Files.write(sessions.resolve(name + "-" + product + ".txt"), session.steps());
        }
        return session.steps();
    }

    @Override
    public void close() {
        brokers.close();
        if (withOwnScripts != null) {
            withOwnScripts.close();
        }
    }
}
