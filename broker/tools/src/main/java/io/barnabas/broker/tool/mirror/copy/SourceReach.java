package io.barnabas.broker.tool.mirror.copy;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.barnabas.broker.client.RetryWindow;
import io.barnabas.broker.tool.mirror.MirrorClusters;

/** Finds out whether all our brokers reach the source. They may have another network and other files than a command. */
final class SourceReach {
    /** How long a broker may fail while this command reaches the whole source. */
    private static final long GRACE_MS = 10_000;

    private SourceReach() {}

    /** Waits for the brokers, and returns why they fail; empty if none does. */
    static Optional<String> problem(MirrorClusters migration) {
        var clock = migration.clock();
        var attempts = new RetryWindow(clock, RetryWindow.USUAL_MS);
        long graceEndMs = clock.nowMs() + GRACE_MS;
        long revision = migration.state().newest().revision();
        while (true) {
            var state = migration.state();
            Map<Integer, String> failing = new TreeMap<>();
            state.silentBrokers().forEach(node -> failing.put(node, "It does not answer."));
            boolean hasFailed = false;
            for (var broker : state.brokers().entrySet()) {
                var answer = broker.getValue();
                if (answer.revision() < revision || !answer.sourceReached()) {
                    boolean knowsWhy = answer.revision() >= revision && answer.sourceProblem() != null;
                    hasFailed |= knowsWhy;
                    failing.put(broker.getKey(), knowsWhy ? answer.sourceProblem() : "It still waits for an answer.");
                }
            }
            if (failing.isEmpty()) {
                return Optional.empty();
            }
            migration.output().progress("Waiting until each broker reaches the source ...");
            if ((hasFailed
                            && clock.nowMs() >= graceEndMs
                            && migration.source().cluster().answersEverywhere())
                    || !attempts.another()) {
                return Optional.of(failing.keySet().stream()
                        .collect(Collectors.groupingBy(failing::get, LinkedHashMap::new, Collectors.toList()))
                        .entrySet()
                        .stream()
                        .map(same -> "Broker " + SyncPhrases.some(same.getValue()) + " does not reach the source: "
                                + same.getKey() + (same.getKey().endsWith(".") ? "" : "."))
                        .collect(Collectors.joining(" ")));
            }
        }
    }
}
