package io.barnabas.broker.simulation;

import java.io.IOException;
import java.util.List;

import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.storage.segment.SegmentNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** When the last leader may lead again although another replica is away. All times are simulated. */
@Tag("slow")
class IntactLastLeaderTest {
    private final ScriptedCluster script = new ScriptedCluster(1, 1);

    @BeforeEach
    void loseTheFollower() {
        script.createTopic(1, 2);
        script.write("first");
        script.node(2).crash(Crash.KILL);
        script.await("node 2 has left the ISR", () -> script.partition().isr().size() == 1);
    }

    @AfterEach
    void close() {
        script.close();
    }

    @Test
    void aKilledProcessHasLostNothing() {
        assertEquals(1, leaderAfter(Crash.KILL));
        assertEquals(1, leaderAfter(Crash.KILL));
        assertEquals(List.of("first"), script.records(1));
    }

    @Test
    void aKillDoesNotHideAnEarlierPowerLoss() {
        assertEquals(PartitionImage.NO_LEADER, leaderAfter(Crash.POWER_LOSS));
        assertEquals(PartitionImage.NO_LEADER, leaderAfter(Crash.KILL));
    }

    @Test
    void aKillDoesNotHideADeletedLog() throws IOException {
        var log = script.replica(1).log();
        log.directory().disk().deleteRecursively(log.path());
        assertEquals(PartitionImage.NO_LEADER, leaderAfter(Crash.KILL));
        script.node(2).start();
        script.awaitEqualLogs();
        assertEquals(List.of("first"), script.records(1));
    }

    @Test
    void aKillDoesNotHideAFailedDisk() {
        script.replica(1).log().directory().fail("Cannot flush", new IOException("Input/output error"));
        assertEquals(PartitionImage.NO_LEADER, leaderAfter(Crash.KILL));
    }

    @Test
    void aKillDoesNotHideADamagedLog() throws IOException {
        var log = script.replica(1).log();
        try (var segment = log.directory().disk().open(log.path().resolve(SegmentNames.name(0, SegmentNames.LOG)))) {
            segment.truncate(segment.size() - 7);
        }
        assertEquals(PartitionImage.NO_LEADER, leaderAfter(Crash.KILL));
    }

    private int leaderAfter(Crash crash) {
        script.node(1).crash(crash);
        script.node(1).start();
        script.await("node 1 serves clients", () -> script.isServing(1));
        script.pass(10_000);
        return script.leader();
    }
}
