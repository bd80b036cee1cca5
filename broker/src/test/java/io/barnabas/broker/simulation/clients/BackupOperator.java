package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import io.barnabas.broker.simulation.machines.ObjectDamage;
import io.barnabas.broker.simulation.machines.SimulatedCluster;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.BackupJobRequest;
import io.barnabas.protocol.message.WriteTxnMarkersResponse;
import io.barnabas.protocol.tier.DamagedRanges;
import io.barnabas.storage.log.PartitionLog;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Gets a complete and intact backup after the faults have ended. It helps the cluster only with what the commands name,
 * and only if faults have destroyed what the leader would need to help itself.
 */
public final class BackupOperator {
    private static final int TRIES = 10;
    private static final int TRIES_WITHOUT_ANSWER = 30;
    private static final long PAUSE_MS = 3_000;
    private static final Pattern DAMAGE =
            Pattern.compile("objects of (\\S+)-0 are lost or damaged at the offsets ([\\d to,]+)");
    private static final Pattern RANGE = Pattern.compile("(\\d+) to (\\d+)");
    private static final Pattern ABORT = Pattern.compile(
            "records of (\\S+)-(\\d+)[^.]*\\. A transaction hangs[^\"]*\"barnabas transaction abort --producer-id (\\d+)");

    private final SimulatedTime time;
    private final SimulatedCluster cluster;
    private final ObjectDamage damage;
    private final RoutingClient client;
    private final Set<String> topicsWithLosses = new HashSet<>();

    public BackupOperator(SimulatedTime time, SimulatedCluster cluster, ObjectDamage damage) {
        this.time = time;
        this.cluster = cluster;
        this.damage = damage;
        client = new RoutingClient(cluster, "last operator");
    }

    /** Precondition: the topics exist, and no fault has begun. */
    public void watchLosses() {
        var topics = new ArrayList<>(List.of("__transaction_state"));
        cluster.newestImage().topics().all().forEach(topic -> topics.add(topic.name()));
        topics.forEach(topic -> cluster.destroyed()
                .listen(id -> id.topicPartition().topic().equals(topic), offset -> topicsWithLosses.add(topic)));
    }

    public void backUpCompletely() {
        int refusals = 0;
        for (int tries = 1; ; tries++) {
            var said = new StringBuilder();
            boolean isComplete = run(new BackupJobRequest(), said);
            if (run(new BackupJobRequest().verify(true), said) && isComplete) {
                return;
            }
            // A try without any response does not count as a refusal, because its node may be destroyed.
            refusals += said.isEmpty() ? 0 : 1;
            assertTrue(
                    refusals < TRIES && tries < TRIES_WITHOUT_ANSWER,
                    () -> "No backup is complete and intact again: " + said);
            DAMAGE.matcher(said).results().forEach(this::putBack);
            ABORT.matcher(said).results().forEach(this::abort);
            time.pass(PAUSE_MS);
        }
    }

    private boolean run(BackupJobRequest request, StringBuilder said) {
        var command = client.watch(new BackupCommands(client)
                .run(
                        request,
                        response -> said.append(
                                response.errorCode() == 0
                                        ? String.join(" ", response.problems())
                                        : response.errorMessage())));
        time.poll("the backup command has ended", command::isDone);
        return command.join();
    }

    private void putBack(MatchResult named) {
        long localStart =
                logOfLeader(new TopicPartition(named.group(1), 0)).view().localStartOffset();
        RANGE.matcher(named.group(2))
                .results()
                .map(range ->
                        DamagedRanges.NONE.with(Long.parseLong(range.group(1)), Long.parseLong(range.group(2)) + 1))
                .forEach(range -> damage.putBack(named.group(1), range.within(0, localStart)));
    }

    private void abort(MatchResult named) {
        var partition = new TopicPartition(named.group(1), Integer.parseInt(named.group(2)));
        assertTrue(
                topicsWithLosses.contains(partition.topic()) || topicsWithLosses.contains("__transaction_state"),
                () -> "No marker and no state was lost, but the backup lacks " + named.group());
        for (var producer : logOfLeader(partition).activeProducers()) {
            if (producer.currentTransactionStartOffset() >= 0
                    && producer.producerId() == Long.parseLong(named.group(3))) {
                new SimulatedAdmin(time, cluster)
                        .<WriteTxnMarkersResponse>ask(
                                () -> leader(partition),
                                () -> HangingTransactions.abort(partition, producer),
                                1,
                                response -> true);
            }
        }
    }

    private int leader(TopicPartition partition) {
        return cluster.newestImage()
                .topics()
                .byName(partition.topic())
                .partition(partition.partition())
                .leader();
    }

    private PartitionLog logOfLeader(TopicPartition partition) {
        time.poll(
                partition + " has a leader",
                () -> leader(partition) >= 0
                        && cluster.machine(leader(partition)).node().isServing());
        return cluster.machine(leader(partition)).node().partition(partition).log();
    }
}
