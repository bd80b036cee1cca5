package io.barnabas.broker.coordinator;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.protocol.wire.Message;

/** Collects the records, replies and effects that one event leads to. Used for one decision. */
public final class DecisionBuilder {
    private final Moment now;
    private List<CoordinatorRecord> records = List.of();
    private List<Reply> replies = List.of();
    private List<Effect> effects = List.of();
    private boolean atomic = true;

    public DecisionBuilder(Moment now) {
        this.now = now;
    }

    /** Wall-clock time, for records. */
    public long epochMs() {
        return now.epochMs();
    }

    /** Wall-clock time, for retention. */
    public long expiryMs() {
        return now.expiryMs();
    }

    /** The time of the steady clock {@code delayMs} from now, for timers. */
    public long steadyMsIn(long delayMs) {
        return now.steadyMs() + delayMs;
    }

    public long steadyMs() {
        return now.steadyMs();
    }

    public void reply(Pending to, Message response) {
        if (replies.isEmpty()) {
            replies = new ArrayList<>(2);
        }
        replies.add(new Reply(to, response));
    }

    public void record(CoordinatorRecord record) {
        if (records.isEmpty()) {
            records = new ArrayList<>();
        }
        records.add(record);
    }

    /** The caller must not change the list afterwards. */
    public void records(List<CoordinatorRecord> all) {
        if (records.isEmpty()) {
            records = all;
        } else {
            records.addAll(all);
        }
    }

    /** Allows the records of this decision to be spread over several batches. */
    public void allowSplit() {
        atomic = false;
    }

    public void effect(Effect effect) {
        if (effects.isEmpty()) {
            effects = new ArrayList<>(2);
        }
        effects.add(effect);
    }

    public boolean hasRecords() {
        return !records.isEmpty();
    }

    public List<CoordinatorRecord> records() {
        return records;
    }

    public Decision decision() {
        return new Decision(records, atomic, replies, effects);
    }
}
