package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.barnabas.broker.simulation.checkers.BackedUpObjects;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.checkers.WatchedTopic;
import io.barnabas.broker.simulation.clients.TopicClient;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.broker.simulation.machines.StoreFaults.Fate;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.BackupJobResponse;
import io.barnabas.protocol.message.BackupStepRequest;
import io.barnabas.protocol.message.BackupStepResponse;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.tier.BackupPhase;
import io.barnabas.protocol.tier.StoreLayout;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A backup that must wait for one partition, while the cluster goes on. */
@Tag("slow")
class DisturbedBackupTest {
    private static final long PRODUCER = 4_711L << 20;
    private static final byte UPLOAD_STEP = 3;

    private final UnexpectedFailures failures = new UnexpectedFailures(true);
    private final SimulatedTime time = new SimulatedTime(new EventQueue(SeedRange.single(1)), failures);
    private final BackupJobRequest job = new BackupJobRequest().jobId(new Uuid(1, 1));
    private TieringRun run;
    private WatchedTopic slow;
    private List<String> saved;

    @AfterEach
    void close() {
        failures.close();
    }

    @Test
    void aBackupWhoseUploadsWereSweptAfterAFailoverIsNotListed() {
        start(100);
        beginWithFailingUploads();
        run.cluster.quorum().moveLead();
        run.admin.deleteRecords(run.tiered(), 1);
        run.await("the upload is swept", () -> saved.stream().noneMatch(run.store.objects()::containsKey));
        run.store.faults().end();
        assertFails("Uploads may have been deleted");
        assertEquals(0, listedBackups());
    }

    @Test
    void aFailoverWithinTheSweepDelayCostsNoBackup() {
        start(60_000);
        beginWithFailingUploads();
        run.cluster.quorum().moveLead();
        run.admin.deleteRecords(run.tiered(), 1);
        run.store.faults().end();
        assertNull(result().errorMessage());
        assertOthersAreSaved();
    }

    @Test
    void aPartitionWhoseUploadsFailMakesTheBackupIncomplete() {
        start(100);
        beginWithFailingUploads();
        assertFails("is incomplete. It lacks records of slow-0.");
        assertOthersAreSaved();
    }

    @Test
    void aPartitionWithoutALeaderMakesTheBackupIncomplete() {
        start(100);
        run.admin.reassign(slow, 3);
        run.cluster.machine(3).stop(() -> {});
        run.await("the broker is down", () -> !run.cluster.machine(3).isUp());
        assertFails("is incomplete. It lacks records of slow-0. There is no leader.");
        assertOthersAreSaved();
    }

    @Test
    void aHangingTransactionIsNamedWithItsRemedy() {
        start(100);
        var batch = new RecordBatchBuilder().producer(PRODUCER, (short) 0, 0).transactional();
        batch.append(time.events().nowMs(), new byte[1], new byte[1]);
        var request = slow.target().produce(TopicClient.ALL_ACKS, batch).transactionalId("forgotten");
        run.admin.<ProduceResponse>ask(
                slow::leader,
                () -> request,
                11,
                response ->
                        response.responses().get(0).partitionResponses().get(0).errorCode() == 0);
        assertFails("barnabas transaction abort --producer-id " + PRODUCER);
        assertOthersAreSaved();
    }

    @Test
    void aPauseEndsWithinTwoSecondsIfItsBackupHasDied() {
        start(100);
        run.admin.write(slow, PRODUCER, 0);
        var pause = new BackupStepRequest()
                .step(UPLOAD_STEP)
                .cutId(job.jobId())
                .notesCuts(true)
                .timeoutMs(Integer.MAX_VALUE)
                .partitions(List.of(new BackupStepRequest.LedPartition()
                        .topicId(slow.target().topicId())));
        run.admin.<BackupStepResponse>ask(slow::leader, () -> pause, 0, response -> response.errorCode() == 0);
        long pausedMs = time.events().nowMs();
        run.admin.write(slow, PRODUCER, 1);
        assertEquals(2_000, (double) (time.events().nowMs() - pausedMs), 200);
    }

    private void start(long sweepDelayMs) {
        run = new TieringRun(
                time,
                3,
                Map.of(
                        "remote.sweep.delay.ms",
                        "" + sweepDelayMs,
                        "remote.delete.delay.ms",
                        "60000",
                        "transaction.partition.verification.enable",
                        "false"));
        run.createTopics();
        slow = run.createTiered("slow");
        run.admin.write(run.tiered(), PRODUCER, 0);
        run.awaitUploads();
        saved = run.tiered().uploaded().chain().get(0).keys();
    }

    private void beginWithFailingUploads() {
        refuseUploads(slow.uploaded().pointer().folder());
        run.admin.write(slow, PRODUCER, 0);
        askUntil(response -> response.step().startsWith("uploading"));
        time.pass(3_000);
    }

    private void refuseUploads(String folder) {
        run.store
                .faults()
                .once(call -> call.kind() == CallKind.PUT && call.key().startsWith(folder), call -> {
                    refuseUploads(folder);
                    return Fate.REFUSED;
                });
    }

    private BackupJobResponse askUntil(Predicate<BackupJobResponse> isFinal) {
        return run.admin.<BackupJobResponse>ask(() -> 1, () -> job, 0, response -> {
            job.confirmed(response.phase() != EnumCodes.encode(BackupPhase.PLANNING));
            return isFinal.test(response);
        });
    }

    private BackupJobResponse result() {
        return askUntil(
                response -> response.errorCode() != 0 || response.phase() == EnumCodes.encode(BackupPhase.DONE));
    }

    private void assertFails(String reason) {
        var result = result();
        assertTrue(String.valueOf(result.errorMessage()).contains(reason), result::toString);
    }

    private long listedBackups() {
        return run.store.objects().keySet().stream()
                .filter(key -> key.startsWith(StoreLayout.BACKUPS))
                .count();
    }

    private void assertOthersAreSaved() {
        assertEquals(1, listedBackups());
        var backedUp = new BackedUpObjects(
                run.store, run.cluster.newestImage().tiers().layout().orElseThrow());
        assertTrue(saved.stream().allMatch(backedUp::has));
    }
}
