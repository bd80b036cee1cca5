package io.barnabas.broker.simulation;

import java.util.Map;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** A broker without a vote learns of a new active controller from any controller, which may be the one that hangs. */
class SilentControllerTest {
    private static final int WITHOUT_VOTE = 4;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aBrokerWithoutAVoteKeepsAShortSession(int controller) {
        try (var script = new ScriptedCluster(1, 2, Map.of("broker.session.timeout.ms", "2000"))) {
            script.cluster().join();
            script.await("the new broker serves", () -> script.isServing(WITHOUT_VOTE));
            script.moveController(controller);
            script.pass(100);

            script.network().isolate(controller);
            long endMs = script.network().events().nowMs() + 8_000;
            script.await("the time is over", () -> {
                assertTrue(script.isActive(WITHOUT_VOTE), "The broker is fenced");
                return script.network().events().nowMs() >= endMs;
            });
        }
    }
}
