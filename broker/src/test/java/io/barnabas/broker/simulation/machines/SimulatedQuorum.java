package io.barnabas.broker.simulation.machines;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.barnabas.metadata.quorum.Quorum;
import io.barnabas.metadata.quorum.QuorumListener;
import io.barnabas.metadata.quorum.QuorumState;

/**
 * Replaces JRaft by one ordered metadata log that survives every fault. One member is the leader, and commits while it
 * can reach a majority. When the leader changes, some of its open proposals are still committed. A proposer may get an
 * error although its proposal is or will be committed. Followers lag behind the leader.
 */
public final class SimulatedQuorum {
    private static final long MAX_COMMIT_NS = 5_000_000;
    private static final long MAX_LATE_NS = 300_000_000;
    private static final long MAX_LAG_NS = 3_000_000;
    private static final long MAX_LONG_LAG_NS = 500_000_000;
    private static final long WATCH_MS = 100;
    private static final long MAX_STEP_DOWN_MS = 1_000;

    private final SimulatedNetwork network;
    private final EventQueue events;
    private final List<Integer> voters;
    private final List<byte[]> log = new ArrayList<>();
    private final ArrayDeque<Proposal> proposals = new ArrayDeque<>();
    private final Map<Integer, Member> members = new HashMap<>();
    /** How much of the log is on the disk of each node. */
    private final Map<Integer, Integer> stored = new HashMap<>();

    /** Until when a follower applies nothing, by its id. */
    private final Map<Integer, Long> heldUntilNs = new HashMap<>();

    private Member leader;
    private long term;
    private long stalledUntilNs;
    private double failures;
    private double longLags = 0.02;

    private record Proposal(byte[] batch, CompletableFuture<Long> outcome) {}

    public SimulatedQuorum(SimulatedNetwork network, List<Integer> voters) {
        this.network = network;
        this.events = network.events();
        this.voters = voters;
        if (voters.size() > 1) {
            watch();
        }
    }

    /** Sets the share of proposals whose proposer does not learn the outcome. */
    public void failures(double share) {
        failures = share;
    }

    /** From now on, no member lags far behind. */
    public void withoutLongLags() {
        longLags = 0;
    }

    /** A follower applies no metadata for this time. Its network works. */
    public void holdBack(int nodeId, long ms) {
        heldUntilNs.put(nodeId, events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms));
    }

    /** The leader commits nothing for this time, as if the disks of the voters hung. It stays the leader. */
    public void stall(long ms) {
        stalledUntilNs = events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /** Whether there is only one voter. */
    boolean isAlone() {
        return voters.size() == 1;
    }

    /** The batches that are committed after the first {@code count}. */
    public List<byte[]> committedAfter(int count) {
        return log.subList(count, log.size());
    }

    /** The leader; {@link SimulatedNetwork#OUTSIDE} before the first election. */
    public int leaderId() {
        return leader == null ? SimulatedNetwork.OUTSIDE : leader.nodeId;
    }

    /**
     * Gives all members the first batches of the log only. Precondition: none of them runs, also when the result is run.
     *
     * @return brings back the log as it was before
     */
    Runnable restore(int length) {
        var whole = List.copyOf(log);
        var storedBefore = Map.copyOf(stored);
        replace(whole.subList(0, length));
        stored.replaceAll((node, count) -> Math.min(count, length));
        return () -> {
            replace(whole);
            stored.clear();
            stored.putAll(storedBefore);
        };
    }

    private void replace(List<byte[]> batches) {
        proposals.clear();
        log.clear();
        log.addAll(batches);
    }

    /** Creates the quorum member of a process. If there is only one voter, it becomes the leader at once. */
    Quorum member(SimulatedProcess process) {
        return new Member(process);
    }

    /** Elects a leader if there is none, or if the current one cannot reach a majority. */
    private void watch() {
        if (leader == null || !canLead(leader)) {
            moveLead();
        }
        events.afterMs(events.between(WATCH_MS, 10 * WATCH_MS), this::watch);
    }

    private boolean canLead(Member member) {
        long reached = members.values().stream()
                .filter(Member::isAwake)
                .filter(other -> network.isWhole(member.nodeId, other.nodeId))
                .count();
        return member.isAwake() && 2 * reached > voters.size();
    }

    /** Makes another member the leader, if one can be elected. */
    public void moveLead() {
        var candidates = voters.stream()
                .map(members::get)
                .filter(member -> member != null && member != leader && canLead(member))
                .toList();
        if (!candidates.isEmpty()) {
            lead(candidates.get(events.random().nextInt(candidates.size())));
        }
    }

    private void lead(Member next) {
        // The new leader has all committed entries, and perhaps some open proposals.
        while (!proposals.isEmpty() && events.chance(0.5)) {
            log.add(proposals.poll().batch);
        }
        proposals.clear();
        var before = leader;
        leader = next;
        term++;
        events.log("quorum: node " + next.nodeId + " leads in term " + term);
        if (before != null) {
            events.afterMs(events.between(0, MAX_STEP_DOWN_MS), () -> before.process.run(before::stepDown));
        }
        next.process.run(next::lead);
        members.values().forEach(Member::followSoon);
    }

    private void commitNext(Member proposer, Proposal proposal) {
        if (proposals.peek() != proposal) {
            return;
        }
        if ((voters.size() > 1 && !canLead(proposer)) || events.nanoTime() < stalledUntilNs) {
            events.afterMs(WATCH_MS, () -> commitNext(proposer, proposal));
            return;
        }
        proposer.process.run(() -> {
            if (proposals.peek() == proposal) {
                log.add(proposals.poll().batch);
                proposer.apply(log.size());
                proposal.outcome.complete((long) log.size());
                members.values().forEach(Member::followSoon);
                var next = proposals.peek();
                if (next != null) {
                    commitSoon(proposer, next, MAX_COMMIT_NS);
                }
            }
        });
    }

    private void commitSoon(Member proposer, Proposal proposal, long maxNs) {
        events.afterNs(events.between(0, maxNs), () -> commitNext(proposer, proposal));
    }

    private final class Member implements Quorum {
        private final int nodeId;
        private final SimulatedProcess process;
        private final List<CompletableFuture<Long>> undecided = new ArrayList<>();
        private QuorumListener listener;
        private int applied;
        /** The newest term that this member knows. */
        private long knownTerm;

        private int knownLeader = -1;
        private boolean following;
        /** How long this member has tried in vain to reach the leader. */
        private long unheardMs;

        private Member(SimulatedProcess process) {
            this.nodeId = process.nodeId();
            this.process = process;
        }

        private boolean isAwake() {
            return process.isAlive() && !process.isPaused();
        }

        @Override
        public void start(QuorumListener node) {
            listener = node;
            members.put(nodeId, this);
            apply(stored.getOrDefault(nodeId, 0));
            if (voters.size() == 1) {
                SimulatedQuorum.this.lead(this);
            } else {
                followSoon();
            }
        }

        private void apply(int end) {
            while (applied < end) {
                applied++;
                stored.merge(nodeId, applied, Math::max);
                listener.onCommitted(applied, term, log.get(applied - 1));
            }
        }

        private void lead() {
            stepDown();
            apply(log.size());
            knownTerm = term;
            knownLeader = nodeId;
            listener.onLeaderStart(term);
        }

        private void stepDown() {
            if (leader == this && knownTerm == term) {
                return;
            }
            if (knownLeader == nodeId) {
                knownLeader = -1;
                listener.onLeaderStop();
            }
            undecided.forEach(outcome -> outcome.completeExceptionally(new IOException("The lead has moved")));
            undecided.clear();
        }

        /** Copies the leader's entries some time later. */
        private void followSoon() {
            if (!following && this != leader && process.isAlive()) {
                following = true;
                long maxNs = events.chance(longLags) ? MAX_LONG_LAG_NS : MAX_LAG_NS;
                events.afterNs(events.between(0, maxNs), () -> process.run(this::follow));
            }
        }

        private void follow() {
            following = false;
            if (leader == null || leader == this) {
                return;
            }
            boolean isHeld = heldUntilNs.containsKey(nodeId) && heldUntilNs.get(nodeId) - events.nanoTime() > 0;
            boolean hearsLeader = leader.isAwake() && network.isWhole(leader.nodeId, nodeId);
            unheardMs = hearsLeader ? 0 : unheardMs + WATCH_MS;
            if (unheardMs >= MAX_STEP_DOWN_MS && knownLeader != -1 && knownLeader != nodeId) {
                // Its election timeout has passed.
                knownLeader = -1;
                listener.onFollowing(-1, knownTerm);
            }
            if (!isHeld && hearsLeader) {
                if (knownTerm != term || knownLeader == -1) {
                    stepDown();
                    knownTerm = term;
                    knownLeader = leader.nodeId;
                    listener.onFollowing(leader.nodeId, term);
                }
                apply((int) events.between(applied, log.size()));
                if (applied < log.size()) {
                    followSoon();
                }
            } else {
                following = true;
                events.afterMs(WATCH_MS, () -> process.run(this::follow));
            }
        }

        @Override
        public CompletionStage<Long> propose(byte[] recordBatch, long proposedIn) {
            var outcome = new CompletableFuture<Long>();
            if (leader != this || proposedIn != term) {
                process.soon(() -> outcome.completeExceptionally(new IOException("This node does not lead")));
                return outcome;
            }
            undecided.removeIf(CompletableFuture::isDone);
            undecided.add(outcome);
            boolean isUnknown = events.chance(failures);
            if (isUnknown) {
                events.afterNs(
                        events.between(0, MAX_COMMIT_NS),
                        () -> process.run(() -> {
                            events.log("quorum: a proposer does not learn the outcome");
                            outcome.completeExceptionally(new IOException("The outcome is unknown"));
                        }));
            }
            if (!isUnknown || events.chance(0.5)) {
                var proposal = new Proposal(recordBatch, outcome);
                proposals.add(proposal);
                if (proposals.peek() == proposal) {
                    commitSoon(this, proposal, isUnknown ? MAX_LATE_NS : MAX_COMMIT_NS);
                }
            }
            return outcome;
        }

        @Override
        public CompletionStage<Void> confirmLead() {
            if (leader != this || knownTerm != term || !canLead(this)) {
                return Quorum.super.confirmLead();
            }
            var confirmed = new CompletableFuture<Void>();
            events.afterNs(events.between(0, MAX_COMMIT_NS), () -> process.run(() -> confirmed.complete(null)));
            return confirmed;
        }

        @Override
        public QuorumState describe() {
            Map<Integer, QuorumState.Follower> followers = new HashMap<>();
            for (var other : members.values()) {
                if (leader == this && other != this && other.isAwake() && network.isWhole(nodeId, other.nodeId)) {
                    followers.put(
                            other.nodeId, new QuorumState.Follower(other.applied, events.nowMs(), events.nowMs()));
                }
            }
            return new QuorumState(knownLeader, knownTerm, voters, List.of(), applied, applied, followers);
        }

        @Override
        public void close() {}
    }
}
