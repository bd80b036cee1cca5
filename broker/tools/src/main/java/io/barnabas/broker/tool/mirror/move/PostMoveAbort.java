package io.barnabas.broker.tool.mirror.move;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

import io.barnabas.broker.client.PartitionAdmin;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.copy.SyncPhrases;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.DescribeProducersResponse.ProducerState;

/**
 * The end of a move or a detachment: the leaders take writes, and the transactions that were copied while open are
 * aborted. Their coordinator is at the source, so nobody else would end them, and they would block consumers for ever.
 */
final class PostMoveAbort {
    private static final long IDS_OF_A_CLUSTER = 1L << 32;

    private final MirrorClusters migration;
    private final SortedMap<Long, SortedSet<TopicPartition>> aborted = new TreeMap<>();

    PostMoveAbort(MirrorClusters migration) {
        this.migration = migration;
    }

    int abortedTransactions() {
        return aborted.size();
    }

    /** One for each transaction that this command has aborted. */
    List<String> sentences() {
        return aborted.entrySet().stream()
                .map(entry -> "Aborted the open transaction of the source's producer " + entry.getKey() + " in "
                        + SyncPhrases.some(entry.getValue()) + ".")
                .toList();
    }

    /** A step for {@link StepRepeater}. */
    void attempt(ChosenTopics topics) {
        topics.requireKnownEverywhere();
        var blocked = new TreeSet<TopicPartition>();
        for (var place : topics.places()) {
            var led = topics.led(place);
            if (!led.writable()) {
                throw StepRepeater.notYet("The leader of " + place + " does not take writes yet.");
            }
            // The copy goes on until its leader learns of the move, so a transaction may also begin behind that offset.
            if (led.lastStable() < led.logEnd()) {
                blocked.add(place);
            }
        }
        if (blocked.isEmpty()) {
            return;
        }
        var leaders = migration.target().partitions();
        var open = leaders.openTransactions(blocked);
        var unstable = new TreeSet<TopicPartition>();
        for (var place : blocked) {
            if (abortCopied(topics, place, open.get(place), leaders)
                    || topics.led(place).lastStable() < topics.movedAt(place)) {
                unstable.add(place);
            }
        }
        if (!unstable.isEmpty()) {
            throw StepRepeater.notYet("The last copied records of " + unstable.first() + " are not stable yet.");
        }
    }

    /** Returns whether there were any. */
    private boolean abortCopied(
            ChosenTopics topics, TopicPartition place, List<ProducerState> open, PartitionAdmin leaders) {
        long firstId = topics.state().newest().firstProducerId();
        List<ProducerState> copied = new ArrayList<>();
        for (var producer : open) {
            boolean isOurs = producer.producerId() >= firstId && producer.producerId() - firstId < IDS_OF_A_CLUSTER;
            if (!isOurs) {
                copied.add(producer);
                aborted.computeIfAbsent(producer.producerId(), id -> new TreeSet<>())
                        .add(place);
            }
        }
        if (!copied.isEmpty()) {
            leaders.abortTransactions(place, copied);
        }
        return !copied.isEmpty();
    }
}
