package io.barnabas.broker.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.peer.Lane;
import io.barnabas.broker.peer.Peers;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.CompactionProgressRequest;
import io.barnabas.protocol.message.CompactionProgressRequest.PartitionLimit;
import io.barnabas.protocol.message.CompactionProgressResponse;
import io.barnabas.storage.compaction.CompactionProgress;
import io.barnabas.storage.compaction.RemovalAgreement;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which tombstones and transaction markers may be removed from the partitions that this broker leads (decision
 * 10 of storage). In each round, it asks all followers how far they have compacted, and tells them the result of the
 * round before. A partition gets a new result only if all of its followers answer. One round at a time, on any thread.
 */
final class CompactionRounds {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionRounds.class);

    private final Peers peers;
    private final long answerMs;
    private final Clock clock;
    /** The questions of the last round. */
    private Map<Partition, Question> questions = Map.of();

    CompactionRounds(Peers peers, long answerMs, Clock clock) {
        this.peers = peers;
        this.answerMs = answerMs;
        this.clock = clock;
    }

    /**
     * One partition in one round.
     *
     * @param copied for each follower, the offset up to which its log was the same as the leader's before it was asked.
     *     After an unclean election, its progress beyond that offset may be about other records
     * @param answers by follower
     */
    private record Question(
            Partition partition,
            int leaderEpoch,
            RemovalAgreement agreement,
            CompactionProgress own,
            Map<Integer, Long> copied,
            Map<Integer, CompactionProgress> answers) {}

    /** The stage completes when the round is over. */
    CompletionStage<Void> run(Collection<Partition> partitions) {
        var asked = new HashMap<Partition, Question>();
        var byFollower = new TreeMap<Integer, List<Question>>();
        for (var partition : partitions) {
            var question = question(partition);
            if (question != null) {
                asked.put(partition, question);
                question.copied.forEach((follower, offset) -> {
                    if (offset >= 0) {
                        byFollower
                                .computeIfAbsent(follower, id -> new ArrayList<>())
                                .add(question);
                    }
                });
            } else if (questions.containsKey(partition)) {
                partition.holdingBack(List.of());
            }
        }
        questions = asked;
        var answered = new ArrayList<CompletableFuture<Void>>();
        byFollower.forEach((follower, some) -> answered.add(ask(follower, some).toCompletableFuture()));
        return CompletableFuture.allOf(answered.toArray(CompletableFuture[]::new))
                .thenRun(() -> asked.values().forEach(this::conclude));
    }

    /** Returns null if there is nothing to ask. */
    private Question question(Partition partition) {
        var log = partition.log();
        if (!log.config().compact() || log.cleanedOffset() <= 0 || partition.isOffline()) {
            return null;
        }
        int leaderEpoch = partition.leadership().epoch();
        var own = CompactionProgress.of(log);
        // Read after the progress: a replica that is not in this list copies only what was compacted by then.
        var leadership = partition.leadership();
        if (!leadership.local() || !leadership.isReplicated() || leadership.epoch() != leaderEpoch) {
            return null;
        }
        var copied = new TreeMap<Integer, Long>();
        for (int replica : leadership.replicas()) {
            if (replica != leadership.leaderId()) {
                copied.put(replica, partition.copiedBy(replica, leaderEpoch));
            }
        }
        var earlier = questions.get(partition);
        var agreement =
                earlier != null && earlier.leaderEpoch == leaderEpoch ? earlier.agreement : new RemovalAgreement();
        return new Question(partition, leaderEpoch, agreement, own, copied, new ConcurrentHashMap<>());
    }

    private CompletionStage<Void> ask(int follower, List<Question> some) {
        var request = new CompactionProgressRequest();
        for (var question : some) {
            var id = question.partition.id();
            var limit = question.partition.removalLimit(question.leaderEpoch);
            request.partitions()
                    .add(new PartitionLimit()
                            .topicName(id.topic())
                            .topicId(id.topicId())
                            .partitionIndex(id.partition())
                            .leaderEpoch(question.leaderEpoch)
                            .offset(limit.offset())
                            .markerOffset(limit.markerOffset())
                            .markerHorizonMs(limit.markerHorizonMs()));
        }
        return peers.<CompactionProgressResponse>send(follower, Lane.CONTROL, request, answerMs)
                .handle((response, failure) -> {
                    if (failure == null && response.partitions().size() == some.size()) {
                        note(follower, some, response);
                    } else {
                        LOG.debug("Broker {} did not say how far it has compacted: {}", follower, response, failure);
                    }
                    return null;
                });
    }

    private static void note(int follower, List<Question> some, CompactionProgressResponse response) {
        for (int i = 0; i < some.size(); i++) {
            var answer = response.partitions().get(i);
            if (answer.errorCode() == ErrorCode.NONE.code()) {
                var question = some.get(i);
                var progress = new CompactionProgress(answer.cleanedOffset(), answer.markerOffset());
                question.answers.put(follower, progress.below(question.copied.get(follower)));
            }
        }
    }

    private void conclude(Question question) {
        var partition = question.partition;
        if (question.answers.size() == question.copied.size()) {
            var all = new ArrayList<>(question.answers.values());
            all.add(question.own);
            long nowMs = clock.nowMs();
            long logEndOffset = partition.log().view().logEndOffset();
            if (partition.leadership().epoch() == question.leaderEpoch) {
                partition.removalLimit(question.leaderEpoch, question.agreement.limit(all, nowMs, logEndOffset));
            }
        }
        var remains = partition.log().remains();
        partition.holdingBack(question.copied.keySet().stream()
                .filter(follower -> {
                    var progress = question.answers.get(follower);
                    return remains.heldRecords() > 0
                            && (progress == null || progress.cleanedOffset() <= remains.firstHeldOffset());
                })
                .toList());
    }
}
