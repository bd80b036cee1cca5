package io.barnabas.broker.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.NodeClocks;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.tier.BackupName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The backups of a single node whose clock is wrong for a while. */
@Tag("slow")
class BackupClockTest {
    private static final long PRODUCER = 4_711L << 20;
    private static final long DELAY_MS = 10_000;
    private static final long WEEK_MS = Duration.ofDays(7).toMillis();
    private static final long WEEKS_MS = Duration.ofDays(60).toMillis();

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);
    private TieringRun run;
    private NodeClocks clocks;
    private BackupName weekly;
    private int written;

    @BeforeEach
    void start() {
        run = new TieringRun(time, 1, Map.of("remote.delete.delay.ms", "" + DELAY_MS, "remote.backup.keep.weeks", "4"));
        run.createTopics(1, Map.of("retention.ms", "-1"));
        clocks = run.cluster.network().clocks();
        write();
        weekly = backUp();
    }

    @AfterEach
    void close() {
        failures.close();
    }

    private void write() {
        run.admin.write(run.tiered(), PRODUCER + written++, 0);
        run.awaitUploads();
    }

    private BackupName backUp() {
        var result = run.admin.job(new BackupJobRequest(), () -> false);
        return new BackupName(result.cluster(), result.timeMs());
    }

    private boolean isListed(BackupName backup) {
        return run.store.objects().keySet().stream().anyMatch(key -> key.startsWith(backup.key()));
    }

    private void restart() {
        var machine = run.cluster.machine(1);
        var before = machine.node();
        machine.restart();
        run.await(
                "the node is back",
                () -> !machine.node().equals(before) && machine.node().isServing());
    }

    @Test
    void theWeeklyBackupOutlastsAClockThatIsAheadAlsoThroughARestart() {
        backUp();
        clocks.leap(1, WEEKS_MS);
        backUp();
        time.pass(3 * DELAY_MS);
        restart();
        time.pass(3 * DELAY_MS);
        assertTrue(isListed(weekly));
    }

    @Test
    void itExpiresOnceTheNewTimeHasHeld() {
        clocks.advanceAll(WEEKS_MS);
        backUp();
        time.pass(3 * DELAY_MS);
        assertTrue(isListed(weekly));
        clocks.advanceAll(Duration.ofDays(1).toMillis());
        restart();
        run.await("the weekly backup expires", () -> !isListed(weekly));
    }

    @Test
    void weeklyBackupsOutlastAMisdatedOneWhoseDateHasCome() {
        clocks.leap(1, 3 * WEEK_MS);
        backUp();
        clocks.endLeap();
        var kept = new ArrayList<>(List.of(weekly));
        for (int week = 0; week < 3; week++) {
            clocks.advanceAll(WEEK_MS);
            kept.add(backUp());
        }
        time.pass(5 * DELAY_MS);
        assertEquals(
                kept.subList(0, 3),
                kept.stream().filter(this::isListed).limit(3).toList());
    }

    @Test
    void weeklyBackupsOutlastAClockThatIsBehind() {
        clocks.advanceAll(WEEK_MS);
        var second = backUp();
        clocks.leap(1, -WEEKS_MS);
        backUp();
        time.pass(3 * DELAY_MS);
        backUp();
        time.pass(5 * DELAY_MS);
        assertTrue(isListed(weekly) && isListed(second));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void laterBackupsHaveTheirTrueTimesAndComeLast(int direction) {
        clocks.leap(1, direction * WEEKS_MS);
        var misdated = backUp();
        clocks.endLeap();
        write();
        long beforeMs = time.events().nowMs();
        var later = backUp();
        assertTrue(beforeMs <= later.timeMs() && later.timeMs() <= time.events().nowMs());

        var restore = new BackupJobRequest()
                .restore(true)
                .replicationFactor((short) 1)
                .topics(List.of("tiered"))
                .newName("restored");
        assertEquals(later.name(), run.admin.job(restore, () -> false).backup());
        time.pass(5 * DELAY_MS);
        assertTrue(isListed(weekly) && isListed(later));

        clocks.advanceAll(6 * WEEK_MS);
        backUp();
        clocks.advanceAll(Duration.ofDays(1).toMillis());
        restart();
        run.await("the misdated backup expires with the others of its time", () -> !isListed(misdated));
    }
}
