package io.barnabas.broker.coordinator.group.consumer;

import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;

import io.barnabas.broker.coordinator.DecisionBuilder;
import io.barnabas.broker.coordinator.group.records.ConsumerRecords;
import io.barnabas.broker.coordinator.group.state.Caller;
import io.barnabas.broker.coordinator.group.state.Cause;
import io.barnabas.broker.coordinator.group.state.ConsumerGroup;
import io.barnabas.broker.coordinator.group.state.ConsumerGroupConfig;
import io.barnabas.broker.coordinator.group.state.ConsumerMember;
import io.barnabas.broker.coordinator.group.state.MemberProgress;
import io.barnabas.broker.coordinator.group.state.MemberState;
import io.barnabas.broker.coordinator.group.state.Refusal;
import io.barnabas.broker.coordinator.group.topics.TopicHashes;
import io.barnabas.broker.coordinator.group.topics.Topics;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest.TopicPartitions;

/**
 * Decides what follows when a member of a consumer group joins or sends a heartbeat: perhaps a new group epoch, then
 * perhaps a new target assignment, then the member's own next step towards it. This class only decides; the caller
 * writes the records afterwards. An instance serves one request.
 */
public final class MemberUpdate {
    private final ConsumerGroup group;
    private final ConsumerMember before;
    private final ConsumerMember after;
    private final Rules rules;
    private final Topics topics;
    private final ConsumerRecords records;
    private final DecisionBuilder builder;
    private boolean subscriptionChanged;
    private boolean assignorChanged;
    private boolean refresh;
    private boolean checked;
    private int epoch;
    private Subscription subscription;
    private MemberProgress progress;

    /**
     * Settings and helpers that all groups of a shard share.
     *
     * @param maxBytes the largest size of all records that one request leads to
     */
    public record Rules(ConsumerGroupConfig config, TopicHashes hashes, Regexes regexes, IntSupplier maxBytes) {
        /**
         * Null if these records are small enough for the log. If the log rejected them, the shard would have to be
         * loaded again, and all its groups would be without a coordinator for a moment.
         */
        Refusal tooLarge(ConsumerRecords records) {
            long sizeBytes = 0;
            for (var record : records.all()) {
                sizeBytes += record.sizeBytes();
            }
            int limitBytes = maxBytes.getAsInt();
            return sizeBytes <= limitBytes
                    ? null
                    : new Refusal(
                            ErrorCode.UNKNOWN_SERVER_ERROR,
                            "The records of this member and its group take " + sizeBytes + " bytes, but the limit is "
                                    + limitBytes + " (message.max.bytes).");
        }
    }

    /**
     * @param group the group before the update; it stays as it is
     * @param before the member as it is; for a static member that returns under a new id, its old state under that id
     * @param after the member as its request describes it
     */
    MemberUpdate(
            ConsumerGroup group,
            ConsumerMember before,
            ConsumerMember after,
            Rules rules,
            Topics topics,
            ConsumerRecords records,
            DecisionBuilder builder) {
        this.group = group;
        this.before = before;
        this.after = after;
        this.rules = rules;
        this.topics = topics;
        this.records = records;
        this.builder = builder;
        this.epoch = group.generation();
        this.progress = after.progress();
    }

    /**
     * First step: records what the member says about itself, and raises the group epoch if that is necessary.
     *
     * @param isStale whether a new assignment is necessary whatever this member subscribes to
     */
    void subscribe(boolean isStale) {
        if (after.profile() != before.profile()) {
            records.profile(after.id(), after.profile());
        }
        boolean named = !after.profile().topics().equals(before.profile().topics());
        var regex = rules.regexes().change(group, before.profile(), after.profile(), records);
        refresh = rules.regexes().needRefresh(group, before.profile(), after.profile(), builder);
        subscriptionChanged = named || regex != Regexes.Change.NONE;
        // A regular expression that is not resolved yet does not raise the epoch: the new assignment would soon be
        // outdated.
        assignorChanged = changesAssignor();
        boolean raise = isStale || named || regex == Regexes.Change.RESOLVED || assignorChanged;
        checked = raise || group.checkedVersion() != topics.changeVersion();
        if (checked) {
            subscription = Subscription.update(group, raise, before, after, rules.hashes(), topics, records);
            epoch = subscription.epoch();
        }
    }

    /** Whether this member's preferred assignor changes the assignor of the group. */
    private boolean changesAssignor() {
        if (Objects.equals(before.profile().assignor(), after.profile().assignor())) {
            return false;
        }
        String byDefault = rules.config().defaultAssignor();
        String used = Objects.requireNonNullElse(group.preferredAssignor(null, null), byDefault);
        return !used.equals(Objects.requireNonNullElse(group.preferredAssignor(before, after), byDefault));
    }

    /** Why the group epoch rose. Precondition: it rose, and the member is not new. */
    Cause causeOfChange() {
        return subscriptionChanged || assignorChanged ? Cause.SUBSCRIPTION_CHANGED : Cause.TOPICS_CHANGED;
    }

    /** The group epoch after this update. */
    int epoch() {
        return epoch;
    }

    /**
     * Second step: computes a new target assignment, if one is due, and the member's next step towards its target.
     *
     * @param reported the partitions that the member says it owns; null if it does not say
     */
    void advance(List<TopicPartitions> reported) {
        reconcile(target(), reported);
    }

    /** Like {@link #advance}, but never computes a new target assignment. */
    void advanceToRecordedTarget(List<TopicPartitions> reported) {
        reconcile(TargetAssignment.recorded(group, after), reported);
    }

    private TargetAssignment target() {
        int intervalMs = rules.config().pace().apply(group.id()).assignmentIntervalMs();
        long ageMs = builder.epochMs() - group.targetTimestampMs();
        // A timestamp in the future only means that the clock was set back. Members must not wait for that time.
        boolean tooEarly = group.targetTimestampMs() != 0 && ageMs >= 0 && ageMs < intervalMs;
        if (group.targetEpoch() >= epoch || tooEarly) {
            return TargetAssignment.recorded(group, after);
        }
        boolean homogeneous = subscription == null
                ? Subscription.isHomogeneousAfter(group, before, after)
                : subscription.homogeneous();
        return TargetAssignment.compute(
                group, epoch, before, after, homogeneous, rules.config(), topics, builder.epochMs(), records);
    }

    private void reconcile(TargetAssignment target, List<TopicPartitions> reported) {
        if (subscriptionChanged || !progress.hasReached(target.epoch())) {
            progress = new Reconciliation(group, after, target.epoch(), target.partitions(), reported, topics)
                    .next(subscriptionChanged);
        }
        if (hasMoved()) {
            records.progress(after.id(), progress);
        }
    }

    /** The member after this update. */
    ConsumerMember member() {
        return after.with(progress);
    }

    /** Whether the group's regular expressions are being resolved after this update. */
    boolean resolvesRegexes() {
        return refresh || group.isRegexRefreshDue();
    }

    boolean hasMoved() {
        return progress != after.progress();
    }

    /** Last step, after the records were written: updates the state that is not recorded, such as timers. */
    void settle(ConsumerGroup live, Caller caller) {
        if (checked) {
            live.checkedVersion(topics.changeVersion());
        }
        if (refresh) {
            rules.regexes().refreshSoon(live, caller, builder);
        }
        var timers = live.timers(after.id());
        if (!after.profile().speaksClassic()) {
            timers.endRejoin();
            timers.endSync();
        }
        if (hasMoved()
                && progress.state() == MemberState.UNREVOKED_PARTITIONS
                && !after.profile().speaksClassic()) {
            timers.startRevocation(after.profile().rebalanceTimeoutMs(), builder);
        } else if (hasMoved()) {
            timers.endRevocation();
        }
    }
}
