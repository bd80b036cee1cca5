package io.barnabas.broker.controlplane.quorum;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MetadataVoterTest {
    private static int electionTimeoutMs(Map<String, String> timeouts) {
        var config = new HashMap<>(timeouts);
        config.put("process.roles", "controller");
        config.put("node.id", "1");
        config.put("controller.quorum.voters", "1@localhost:9093");
        config.put("controller.listener.names", "CONTROLLER");
        config.put("listeners", "CONTROLLER://localhost:9093");
        return MetadataVoter.electionTimeoutMs(BrokerConfig.of(config));
    }

    @Test
    void theFetchTimeoutCountsUnlessOnlyTheElectionTimeoutIsSet() {
        var election = "controller.quorum.election.timeout.ms";
        var fetch = "controller.quorum.fetch.timeout.ms";
        assertEquals(2_000, electionTimeoutMs(Map.of()));
        assertEquals(3_000, electionTimeoutMs(Map.of(election, "3000")));
        assertEquals(5_000, electionTimeoutMs(Map.of(election, "3000", fetch, "5000")));
        assertEquals(100, electionTimeoutMs(Map.of(fetch, "1")));
    }
}
