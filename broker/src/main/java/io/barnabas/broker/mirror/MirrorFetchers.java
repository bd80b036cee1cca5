package io.barnabas.broker.mirror;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.pacing.ExponentialBackoff;

/**
 * Gives each partition to a {@link MirrorFetcher} for its leader at the source, and takes it away while there is trouble.
 * Used in the {@link MirrorMailbox}.
 */
final class MirrorFetchers implements MirrorFetcher.Owner {
    /** So that one receives while the records of the other are written. */
    static final int PER_BROKER = 2;

    private static final int MAX_RESPONSE_BYTES = 8 << 20;
    private static final int MIN_RESPONSE_BYTES = 16 << 10;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(20, 1_000);

    private final SourceCluster source;
    private final SourceOffsets offsets;
    private final MirrorWriter writer;
    private final MirrorRate rate;
    private final MirrorMailbox mailbox;
    private final CopyGapReports gaps;
    private final SourceEpochChecks epochs;
    private final Consumer<MirrorCopy> stopped;
    private final Map<Integer, List<MirrorFetcher>> fetchers = new HashMap<>();
    /** Those with an {@link EndGap} under way. A second one would wait behind it, and fetch nothing meanwhile. */
    private final Set<Integer> checkedBrokers = new HashSet<>();
    /** How many fetchers have partitions. */
    private int working;

    /** @param stopped gets a copy whose topic must stop */
    MirrorFetchers(
            SourceCluster source,
            SourceOffsets offsets,
            MirrorWriter writer,
            MirrorRate rate,
            MirrorMailbox mailbox,
            CopyGapReports gaps,
            Consumer<MirrorCopy> stopped) {
        this.source = source;
        this.offsets = offsets;
        this.writer = writer;
        this.rate = rate;
        this.mailbox = mailbox;
        this.gaps = gaps;
        this.epochs = new SourceEpochChecks(source, mailbox);
        this.stopped = stopped;
    }

    /** Lets the right fetcher have the copy, or none. A busy copy comes here again when it is free. */
    void place(MirrorCopy copy) {
        if (!copy.wantsRecords()) {
            withdraw(copy);
            return;
        }
        if (copy.busy) {
            return;
        }
        var verdict = source.locate(copy);
        if (verdict.equals(copy.leader) && copy.sendsEpoch == source.comparesEpochs(copy.leader.brokerId())) {
            return;
        }
        withdraw(copy);
        if (verdict instanceof MirrorVerdict.FetchFrom leader) {
            copy.sendsEpoch = source.comparesEpochs(leader.brokerId());
            if (copy.sendsEpoch || copy.position().epoch() == MirrorRules.NONE) {
                assign(copy, leader);
            } else {
                copy.busy = true;
                epochs.check(copy, leader, result -> compared(copy, leader, result));
            }
        } else {
            copy.waiting = verdict instanceof MirrorVerdict.Stop stop
                    ? stop.reason()
                    : ((MirrorVerdict.Wait) verdict).reason();
            source.refreshSoon();
        }
    }

    private void compared(MirrorCopy copy, MirrorVerdict.FetchFrom leader, MirrorVerdict result) {
        if (result instanceof MirrorVerdict.AskForRange) {
            offsets.explainRefusal(copy, leader, explanation -> settle(copy, explanation));
        } else if (result.equals(leader) && copy.wantsRecords()) {
            assign(copy, leader);
            free(copy);
        } else {
            settle(copy, result);
        }
    }

    private void assign(MirrorCopy copy, MirrorVerdict.FetchFrom leader) {
        var fetcher = choose(leader.brokerId(), copy);
        working += fetcher.size() == 0 ? 1 : 0;
        copy.leader = leader;
        copy.fetcher = fetcher;
        fetcher.add(copy);
    }

    private void withdraw(MirrorCopy copy) {
        var fetcher = copy.fetcher;
        if (fetcher != null) {
            fetcher.remove(copy);
            working -= fetcher.size() == 0 ? 1 : 0;
            copy.fetcher = null;
            copy.leader = null;
        }
    }

    /**
     * Topics without ids need Fetch 12 or older, and have a fetcher of their own. It has no session, because only a
     * request that names them shows which version it needs.
     */
    private MirrorFetcher choose(int brokerId, MirrorCopy copy) {
        var ofBroker = fetchers.computeIfAbsent(brokerId, this::createFetchers);
        if (copy.rules.sourceTopicId().equals(Uuid.ZERO)) {
            return ofBroker.get(PER_BROKER);
        }
        var idlest = ofBroker.get(0);
        for (var fetcher : ofBroker.subList(1, PER_BROKER)) {
            idlest = fetcher.size() < idlest.size() ? fetcher : idlest;
        }
        return idlest;
    }

    private List<MirrorFetcher> createFetchers(int brokerId) {
        var created = new ArrayList<MirrorFetcher>();
        for (int number = 0; number <= PER_BROKER; number++) {
            var session = new MirrorSession(number < PER_BROKER);
            created.add(new MirrorFetcher(brokerId, number, session, source, writer, rate, mailbox, this));
        }
        return created;
    }

    @Override
    public int maxResponseBytes() {
        long ofAll = Math.min(source.peers().responseMemoryBytes() / 2, rate.burstBytes());
        return (int) Math.max(MIN_RESPONSE_BYTES, Math.min(MAX_RESPONSE_BYTES, ofAll / Math.max(1, working)));
    }

    @Override
    public void settle(MirrorCopy copy, MirrorVerdict verdict) {
        if (!copy.wantsRecords()) {
            withdraw(copy);
        } else if (verdict instanceof MirrorVerdict.AskForRange) {
            var leader = copy.leader;
            withdraw(copy);
            offsets.explainRefusal(copy, leader, explanation -> settle(copy, explanation));
        } else if (verdict instanceof MirrorVerdict.Jump jump) {
            gaps.beforeJump(copy, jump.offset(), () -> jump(copy, jump.offset()), reason -> pause(copy, reason));
        } else if (verdict instanceof MirrorVerdict.AskForTransactions ask) {
            askForTransactions(copy, ask);
        } else if (verdict instanceof MirrorVerdict.Wait wait) {
            pause(copy, wait.reason());
        } else if (verdict instanceof MirrorVerdict.Stop stop) {
            stop(copy, stop.reason());
        } else {
            boolean isEmpty = verdict instanceof MirrorVerdict.Append append
                    && !append.batches().hasRemaining();
            if (!isEmpty || copy.errors > 0 || copy.logEnd() >= copy.sourceEnd) {
                copy.waiting = null;
            }
            copy.errors = 0;
            copy.refusals = 0;
            free(copy);
        }
    }

    /**
     * Only compaction leaves gaps. Other topics may be in remote storage, for which Kafka also answers without records if
     * a read takes too long.
     */
    @Override
    public void starves(MirrorCopy copy) {
        int brokerId = copy.leader.brokerId();
        if (!copy.partition.log().config().compact() || !checkedBrokers.add(brokerId)) {
            copy.waiting = copy.whyItStarves();
            return;
        }
        copy.busy = true;
        new EndGap(copy, source, writer, mailbox, verdict -> checked(copy, brokerId, verdict)).check();
        withdraw(copy);
    }

    private void checked(MirrorCopy copy, int brokerId, MirrorVerdict written) {
        checkedBrokers.remove(brokerId);
        if (written == null) {
            free(copy);
        } else {
            settle(copy, written);
        }
    }

    private void jump(MirrorCopy copy, long offset) {
        copy.jumpTo = offset;
        copy.uncomparedAt = offset;
        free(copy);
    }

    private void askForTransactions(MirrorCopy copy, MirrorVerdict.AskForTransactions ask) {
        withdraw(copy);
        if (source.locate(copy) instanceof MirrorVerdict.FetchFrom leader) {
            gaps.checkTransactions(copy, leader, ask.transactions(), () -> free(copy), reason -> pause(copy, reason));
        } else {
            free(copy);
        }
    }

    void stop(MirrorCopy copy, String reason) {
        copy.stopReason = reason;
        copy.waiting = reason;
        withdraw(copy);
        stopped.accept(copy);
    }

    private void pause(MirrorCopy copy, String reason) {
        withdraw(copy);
        copy.waiting = reason;
        source.refreshSoon();
        mailbox.postAfter(BACKOFF.pauseMs(copy.errors++), () -> free(copy));
    }

    private void free(MirrorCopy copy) {
        copy.busy = false;
        place(copy);
    }
}
