package io.barnabas.broker.share.partition;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

import io.barnabas.broker.coordinator.share.StateBatch;
import io.barnabas.broker.share.state.ShareStates.Change;
import io.barnabas.harness.SeedRange;
import io.barnabas.protocol.ErrorCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Random fetches, acknowledgements, timeouts, failing writes and new leaders, on a {@link InFlightRecords} and on a model with
 * one entry per offset. {@code -Dseeds=N} runs more of them.
 */
@Tag("slow")
class WindowModelTest {
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    @Test
    void theRangesBehaveLikeOneEntryPerOffset() {
        var confirmed = new AtomicLong();
        var seeds = SeedRange.of(0, 400);
        seeds.forEach(seed -> confirmed.addAndGet(new Run(seed).run()));
        assertTrue(SeedRange.isOneChosen() || confirmed.get() > 20L * seeds.count(), confirmed + " confirmed records");
    }

    private static final class Run {
        private final SplittableRandom random;
        private final ShareRules rules;
        private final List<LocatedBatch> log = new ArrayList<>();
        private final TreeMap<Long, StateBatch> stored = new TreeMap<>();
        private final BitSet delivered = new BitSet();
        private final BitSet confirmed = new BitSet();
        private final BitSet inNextWrite = new BitSet();
        private final BitSet inThisWrite = new BitSet();
        private long storedStart;
        private long logStart;
        private InFlightRecords window;
        private OffsetModel model;
        private Change writing;
        private boolean writesLetters;
        private long nowMs;

        Run(long seed) {
            random = new SplittableRandom(seed);
            rules = new ShareRules(
                    100, random.nextInt(2, 11), random.nextInt(10, 80), true, true, "latest", random.nextBoolean());
            for (long offset = 0; offset < 300; ) {
                long base = offset + (random.nextInt(10) == 0 ? random.nextInt(30) : 0);
                offset = base + random.nextInt(1, 16);
                log.add(new LocatedBatch(base, offset - 1, random.nextInt(10) == 0, 0, 0));
            }
            load();
        }

        int run() {
            for (int step = 0; step < 500; step++) {
                step();
                compare();
            }
            finish();
            return confirmed.cardinality();
        }

        private void step() {
            var member = MEMBERS.get(random.nextInt(MEMBERS.size()));
            int choice = random.nextInt(100);
            if (choice < 28) {
                var acquired = fetch(member);
                if (random.nextInt(10) == 0) {
                    window.unlock(member, acquired);
                    model.unlock(acquired);
                } else {
                    acquired.forEach(range -> delivered.set((int) range.firstOffset(), (int) range.lastOffset() + 1));
                }
            } else if (choice < 58) {
                acknowledge(member, someAcknowledgements(member));
            } else if (choice < 82) {
                write(random.nextInt(5) > 0);
            } else if (choice < 89) {
                pass(random.nextInt(70));
            } else if (choice < 92) {
                window.releaseAll(member, rules, nowMs);
                model.releaseAll(member, nowMs);
            } else if (choice < 97) {
                letters();
            } else if (choice < 98) {
                logStart = Math.max(logStart, window.start() + random.nextInt(10));
                window.startAtLeastAt(logStart);
                model.startAtLeastAt(logStart);
            } else if (choice < 99) {
                // Compaction removes a batch.
                log.remove(random.nextInt(log.size() - 1));
            } else {
                if (writing != null && random.nextBoolean()) {
                    store(writing);
                }
                load();
            }
        }

        private void pass(long ms) {
            nowMs += ms;
            window.expire(rules, nowMs);
            model.expire(nowMs);
        }

        private List<AcquiredRange> fetch(String member) {
            long next = window.nextOffset(rules);
            var batches = log.stream()
                    .filter(batch -> batch.lastOffset() >= next)
                    .limit(random.nextInt(1, 8))
                    .toList();
            var demand =
                    new AcquireLimits(member, random.nextInt(1, 40), random.nextBoolean(), random.nextInt(30), 1, true);
            var acquired = RecordAcquisition.of(window, batches, demand, rules, nowMs);
            assertEquals(model.acquire(batches, demand, nowMs), acquired);
            assertTrue(batches.isEmpty() || window.nextOffset(rules) > next, "A fetch made no progress");
            for (var range : acquired) {
                var offsets = confirmed.get((int) range.firstOffset(), (int) range.lastOffset() + 1);
                assertTrue(offsets.isEmpty(), "A record came back after its acceptance was confirmed");
                assertTrue(range.deliveryCount() <= rules.deliveryLimit());
            }
            return acquired;
        }

        private List<AcknowledgedRange> someAcknowledgements(String member) {
            var acknowledgements = new ArrayList<AcknowledgedRange>();
            for (long first = Math.max(0, model.start - 2); first <= model.end; first++) {
                boolean isWrong = random.nextInt(200) == 0;
                if (isWrong || (member.equals(model.holder(first)) && random.nextInt(4) > 0)) {
                    long last = first;
                    while (random.nextInt(8) > 0 && (isWrong || member.equals(model.holder(last + 1)))) {
                        last++;
                    }
                    byte type = random.nextBoolean() ? AcknowledgedRange.ACCEPT : (byte) random.nextInt(5);
                    acknowledgements.add(new AcknowledgedRange(first, last, type));
                    first = last;
                }
            }
            return acknowledgements;
        }

        private void acknowledge(String member, List<AcknowledgedRange> acknowledgements) {
            boolean passes = window.check(member, acknowledgements, rules).error() == ErrorCode.NONE;
            assertEquals(model.acknowledge(member, acknowledgements, nowMs), passes);
            if (passes) {
                var when = window.acknowledge(acknowledgements, rules, nowMs) ? inNextWrite : confirmed;
                acknowledgements.stream()
                        .filter(one -> one.type() == AcknowledgedRange.ACCEPT)
                        .forEach(one -> when.set((int) one.firstOffset(), (int) one.lastOffset() + 1));
            }
        }

        /** Begins a write, or ends the one that has begun. One that fails may be stored all the same. */
        private void write(boolean succeeds) {
            if (writing == null) {
                writing = window.beginWrite(1, 1);
                assertEquals(model.beginWrite(), writing.startOffset() + writing.deliveryCompleteCount());
                inThisWrite.or(inNextWrite);
                inNextWrite.clear();
                return;
            }
            if (succeeds || random.nextBoolean()) {
                store(writing);
            }
            if (succeeds) {
                confirmed.or(inThisWrite);
            }
            inThisWrite.clear();
            writing = null;
            window.endWrite(succeeds);
            model.endWrite(succeeds);
        }

        private void letters() {
            if (writesLetters) {
                window.endLetters();
                model.endLetters();
                writesLetters = false;
                return;
            }
            var due = window.beginLetters().stream()
                    .flatMap(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                            .boxed())
                    .toList();
            assertEquals(model.beginLetters(), due);
            writesLetters = !due.isEmpty();
        }

        /** Merges as the share coordinator does. */
        private void store(Change change) {
            storedStart = Math.max(storedStart, change.startOffset());
            for (var batch : change.batches()) {
                for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                    stored.merge(
                            offset,
                            new StateBatch(offset, offset, batch.state(), batch.deliveryCount()),
                            (old, next) -> rank(next) > rank(old) ? next : old);
                }
            }
        }

        private static int rank(StateBatch batch) {
            return batch.deliveryCount() * 10 + batch.state();
        }

        private void load() {
            var batches = new ArrayList<StateBatch>();
            for (var one : stored.tailMap(storedStart).values()) {
                var last = batches.isEmpty() ? null : batches.get(batches.size() - 1);
                boolean joins = last != null && last.lastOffset() + 1 == one.firstOffset() && rank(last) == rank(one);
                long first = joins ? batches.remove(batches.size() - 1).firstOffset() : one.firstOffset();
                batches.add(new StateBatch(first, one.lastOffset(), one.state(), one.deliveryCount()));
            }
            window = new InFlightRecords(storedStart, storedStart, batches, rules);
            model = new OffsetModel(storedStart, batches, rules);
            window.startAtLeastAt(logStart);
            model.startAtLeastAt(logStart);
            writing = null;
            writesLetters = false;
            inNextWrite.clear();
            inThisWrite.clear();
        }

        private void compare() {
            assertEquals(model.start, window.start());
            assertEquals(model.end, window.end());
            assertEquals(model.nextOffset(), window.nextOffset(rules));
            assertEquals(model.nextDeadlineMs(), window.nextDeadlineMs());
            for (long offset = model.start; offset < model.end; offset++) {
                var range = window.rangeAt(offset);
                assertEquals(model.holder(offset), range.state == InFlightRange.State.ACQUIRED ? range.member : null);
            }
        }

        /** Without further faults, every record is delivered and the stored start reaches the end. */
        private void finish() {
            long logEnd = log.get(log.size() - 1).lastOffset() + 1;
            for (int round = 0; storedStart < logEnd; round++) {
                assertTrue(round < 2_000, "The share partition is stuck");
                pass(rules.lockMs());
                for (var range : fetch("a")) {
                    delivered.set((int) range.firstOffset(), (int) range.lastOffset() + 1);
                    acknowledge(
                            "a",
                            List.of(new AcknowledgedRange(
                                    range.firstOffset(), range.lastOffset(), AcknowledgedRange.ACCEPT)));
                }
                write(true);
                letters();
                compare();
            }
            for (var batch : log) {
                for (long offset = Math.max(logStart, batch.baseOffset()); offset <= batch.lastOffset(); offset++) {
                    assertFalse(batch.isAborted() == delivered.get((int) offset), "Offset " + offset);
                }
            }
        }
    }
}
