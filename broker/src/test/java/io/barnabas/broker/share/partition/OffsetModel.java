package io.barnabas.broker.share.partition;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.broker.coordinator.share.StateBatch;

/** A share partition with one entry per offset, written for plainness. {@link WindowModelTest} compares with it. */
final class OffsetModel {
    private final List<Entry> entries = new ArrayList<>();
    private final ShareRules rules;
    long start;
    long end;

    private static final class Entry {
        byte state = StateBatch.AVAILABLE;
        int deliveries;
        long portion;
        boolean isSkipped;
        boolean hasLetterBegun;

        /** Who has the lock, or had it when it sent an acknowledgement that is not stored yet. */
        String member;

        boolean isHeld;
        long deadlineMs;
        boolean isChanged;
        boolean isBeingWritten;

        boolean isFree() {
            return state == StateBatch.AVAILABLE && member == null;
        }

        boolean isFinished() {
            return state == StateBatch.ACKNOWLEDGED || state == StateBatch.ARCHIVED;
        }

        boolean isStored() {
            return !isChanged && !isBeingWritten;
        }

        void change(byte next) {
            state = next;
            isHeld = false;
            isChanged = true;
            isBeingWritten = false;
        }
    }

    OffsetModel(long start, List<StateBatch> stored, ShareRules rules) {
        this.rules = rules;
        this.start = start;
        this.end = start;
        for (var batch : stored) {
            for (var entry : between(batch.firstOffset(), batch.lastOffset())) {
                entry.state = batch.state();
                entry.deliveries = batch.deliveryCount();
                entry.portion = batch.lastOffset() - batch.firstOffset() + 1;
            }
            end = batch.lastOffset() + 1;
        }
        moveStart();
    }

    private Entry at(long offset) {
        while (entries.size() <= offset) {
            entries.add(new Entry());
        }
        return entries.get((int) offset);
    }

    private List<Entry> between(long first, long last) {
        var found = new ArrayList<Entry>();
        for (long offset = Math.max(first, start); offset <= last; offset++) {
            found.add(at(offset));
        }
        return found;
    }

    private List<Entry> all() {
        return between(start, end - 1);
    }

    private void moveStart() {
        while (start < end
                && (at(start).isSkipped || (at(start).isFinished() && at(start).isStored()))) {
            start++;
        }
    }

    long nextOffset() {
        for (long offset = start; offset < end; offset++) {
            if (at(offset).isFree()) {
                return offset;
            }
        }
        return end - start < rules.maxLocks() ? end : InFlightRecords.NEVER;
    }

    /** Null if nobody holds it. */
    String holder(long offset) {
        return at(offset).isHeld ? at(offset).member : null;
    }

    long nextDeadlineMs() {
        return all().stream()
                .filter(entry -> entry.isHeld)
                .mapToLong(entry -> entry.deadlineMs)
                .min()
                .orElse(InFlightRecords.NEVER);
    }

    List<AcquiredRange> acquire(List<LocatedBatch> batches, AcquireLimits demand, long nowMs) {
        var taken = choose(batches, demand);
        var ranges = new ArrayList<AcquiredRange>();
        for (long offset : taken) {
            short count = (short) (at(offset).deliveries + 1);
            var last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            boolean joins = last != null && last.lastOffset() == offset - 1 && last.deliveryCount() == count;
            if (joins && !demand.isExact() && last.size() >= demand.batchSize()) {
                joins = batches.stream().noneMatch(batch -> batch.baseOffset() == offset);
            }
            ranges.add(
                    new AcquiredRange(joins ? ranges.remove(ranges.size() - 1).firstOffset() : offset, offset, count));
        }
        for (var range : ranges) {
            for (var entry : between(range.firstOffset(), range.lastOffset())) {
                entry.portion = entry.deliveries == 0 ? range.size() : entry.portion;
                entry.deliveries++;
                entry.member = demand.memberId();
                entry.isHeld = true;
                entry.deadlineMs = nowMs + rules.lockMs();
            }
            end = Math.max(end, range.lastOffset() + 1);
        }
        return ranges;
    }

    private List<Long> choose(List<LocatedBatch> batches, AcquireLimits demand) {
        var taken = new ArrayList<Long>();
        long firstNew = end;
        long isolated = 0;
        long offset = nextOffset();
        int failing = Math.max(2, (int) Math.ceil(rules.deliveryLimit() / 2.0));
        for (var batch : batches) {
            if (taken.size() >= demand.maxRecords()
                    || (isolated > 0 && taken.size() == isolated)
                    || (offset >= firstNew && offset - start >= rules.maxLocks())) {
                return taken;
            }
            for (; offset < batch.baseOffset() || (batch.isAborted() && offset <= batch.lastOffset()); offset++) {
                skip(offset);
            }
            boolean roundsUp = false;
            for (; offset <= batch.lastOffset(); offset++) {
                var entry = at(offset);
                if (!entry.isFree()) {
                    continue;
                }
                if ((offset >= firstNew && !roundsUp && offset - start >= rules.maxLocks())
                        || (demand.isExact() && taken.size() == demand.maxRecords())) {
                    return taken;
                }
                roundsUp = offset >= firstNew && !demand.isExact();
                if (isolated > 0) {
                    long last = taken.get(taken.size() - 1);
                    if (taken.size() == isolated || last != offset - 1 || at(last).deliveries != entry.deliveries) {
                        return taken;
                    }
                } else if (entry.deliveries >= failing) {
                    if (!taken.isEmpty()) {
                        return taken;
                    }
                    isolated = entry.portion;
                    for (int count = failing; count <= entry.deliveries; count++) {
                        isolated = count == rules.deliveryLimit() - 1 ? 1 : Math.max(1, isolated / 2);
                    }
                }
                taken.add(offset);
            }
        }
        return taken;
    }

    private void skip(long offset) {
        if (at(offset).isFree()) {
            at(offset).change(StateBatch.ARCHIVED);
            at(offset).isSkipped = true;
        }
        end = Math.max(end, offset + 1);
        moveStart();
    }

    void unlock(List<AcquiredRange> acquired) {
        for (var range : acquired) {
            for (var entry : between(range.firstOffset(), range.lastOffset())) {
                entry.deliveries--;
                entry.member = null;
                entry.isHeld = false;
            }
        }
    }

    /** Returns false, and changes nothing, unless the member holds all offsets from the start on. */
    boolean acknowledge(String member, List<AcknowledgedRange> acknowledgements, long nowMs) {
        for (var one : acknowledgements) {
            for (var entry : between(one.firstOffset(), one.lastOffset())) {
                if (!entry.isHeld || !entry.member.equals(member)) {
                    return false;
                }
            }
        }
        for (var one : acknowledgements) {
            for (var entry : between(one.firstOffset(), one.lastOffset())) {
                switch (one.type()) {
                    case AcknowledgedRange.ACCEPT -> entry.change(StateBatch.ACKNOWLEDGED);
                    case AcknowledgedRange.RELEASE -> entry.change(released(entry));
                    case AcknowledgedRange.REJECT -> entry.change(givenUp());
                    case AcknowledgedRange.RENEW -> entry.deadlineMs = nowMs + rules.lockMs();
                    default -> entry.change(StateBatch.ARCHIVED);
                }
            }
        }
        return true;
    }

    private byte released(Entry entry) {
        return entry.deliveries >= rules.deliveryLimit() ? givenUp() : StateBatch.AVAILABLE;
    }

    private byte givenUp() {
        return rules.hasDeadLetters() ? StateBatch.ARCHIVING : StateBatch.ARCHIVED;
    }

    void expire(long nowMs) {
        for (var entry : all()) {
            if (entry.isHeld && entry.deadlineMs <= nowMs) {
                entry.change(released(entry));
                entry.member = null;
            }
        }
    }

    void releaseAll(String member, long nowMs) {
        for (var entry : all()) {
            if (member.equals(entry.member) && entry.isHeld) {
                entry.change(released(entry));
                entry.member = null;
            } else if (member.equals(entry.member)) {
                entry.deadlineMs = nowMs;
            }
        }
    }

    void startAtLeastAt(long offset) {
        while (start < offset && at(start).state != StateBatch.ARCHIVING) {
            start++;
        }
        end = Math.max(end, start);
        for (long deleted = start; deleted < offset; deleted++) {
            skip(deleted);
        }
        moveStart();
    }

    /** Returns how many offsets are finished in all, those below the start included. */
    long beginWrite() {
        for (var entry : all()) {
            entry.isBeingWritten = entry.isChanged;
            entry.isChanged = false;
        }
        return start + all().stream().filter(Entry::isFinished).count();
    }

    void endWrite(boolean isStored) {
        for (var entry : all()) {
            if (!entry.isBeingWritten) {
                continue;
            }
            entry.isBeingWritten = false;
            if (entry.member == null || entry.isHeld) {
                entry.isChanged = !isStored;
            } else if (isStored) {
                entry.member = null;
            } else {
                entry.state = StateBatch.AVAILABLE;
                entry.isHeld = true;
            }
        }
        moveStart();
    }

    List<Long> beginLetters() {
        var due = new ArrayList<Long>();
        for (long offset = start; offset < end; offset++) {
            if (at(offset).state == StateBatch.ARCHIVING && at(offset).isStored()) {
                at(offset).hasLetterBegun = true;
                due.add(offset);
            }
        }
        return due;
    }

    void endLetters() {
        for (var entry : all()) {
            if (entry.hasLetterBegun && entry.state == StateBatch.ARCHIVING) {
                entry.change(StateBatch.ARCHIVED);
            }
        }
    }
}
