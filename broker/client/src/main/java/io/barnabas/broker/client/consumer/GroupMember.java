package io.barnabas.broker.client.consumer;

import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.Topics;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.broker.client.consumer.GroupMemberSettings.Protocol;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/**
 * A member of a consumer group. It reads the partitions that the group assigns to it, and goes on reading them while
 * the coordinator is away. It commits the records of earlier polls every few seconds, and all when it leaves.
 *
 * <p>Heartbeats are sent between polls. A program that does not poll for longer than the group's session timeout loses
 * its partitions, and joins the group again at the next poll.
 */
public final class GroupMember implements RecordSource {
    /** A coordinator that hangs holds up the reading for no longer than this at a time. */
    private static final int RESPONSE_MS = 10_000;

    private static final int BACKOFF_MS = 100;
    private static final int FAREWELL_MS = 5_000;

    private final Client client;
    private final PartitionReader reader;
    private final Subscription subscription;
    private final GroupMemberSettings settings;
    private final OwnedPartitions owned;
    private GroupMembership membership;
    private boolean mayFallBack;
    private WaitDeadline nextAttempt = WaitDeadline.now();
    private WaitDeadline nextCommit;
    private String trouble;

    /** Joins at one of the first polls. */
    public GroupMember(
            Client client,
            Topics topics,
            PartitionReader reader,
            Subscription subscription,
            GroupMemberSettings settings) {
        this.client = client;
        this.reader = reader;
        this.subscription = subscription;
        this.settings = settings;
        owned = new OwnedPartitions(client, topics, reader, settings);
        membership = settings.protocol() == Protocol.CLASSIC
                ? classic()
                : new ConsumerMembership(client, topics, owned, settings);
        mayFallBack = settings.protocol() == Protocol.EITHER;
        nextCommit = client.clock().deadlineIn(settings.commitIntervalMs());
        subscription.watch(reader.leaders());
    }

    private GroupMembership classic() {
        return new ClassicMembership(client, reader.leaders(), owned, settings);
    }

    @Override
    public boolean hasBegun() {
        return membership.hasBegun();
    }

    @Override
    public boolean isJoining() {
        return membership.isKnown() && !hasBegun();
    }

    /** Why the last attempt to reach the coordinator failed; empty if it did not. */
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble).or(reader.leaders()::outage);
    }

    @Override
    public void poll(int maxWaitMs, PartitionReader.Sink sink) {
        if (reader.leaders().updates() > 0 && nextAttempt.hasPassed()) {
            attend();
        }
        reader.poll(nextAttempt.hasPassed() ? maxWaitMs : Math.min(maxWaitMs, BACKOFF_MS), sink);
    }

    private void attend() {
        var topics = subscription.topics(reader.leaders());
        var silence = client.clock().deadlineIn(RESPONSE_MS / 2);
        try {
            run(Client.Limits.once(Math.min(RESPONSE_MS, client.responseMs())), () -> {
                membership.advance(topics);
                if (nextCommit.hasPassed()) {
                    nextCommit = client.clock().deadlineIn(settings.commitIntervalMs());
                    membership.commit();
                }
            });
            trouble = null;
        } catch (ApiException e) {
            // After a long wait the records get their turn.
            nextAttempt = client.clock().deadlineIn(silence.hasPassed() ? RESPONSE_MS / 2 : BACKOFF_MS);
            survive(e);
        }
    }

    private void survive(ApiException e) {
        boolean isRefused = e.error() == ErrorCode.UNSUPPORTED_VERSION || e.error() == ErrorCode.GROUP_ID_NOT_FOUND;
        if (isRefused && mayFallBack && !membership.isKnown()) {
            mayFallBack = false;
            membership = classic();
        } else if (ErrorCategories.isTemporary(e.error()) || ErrorCategories.isAboutMembership(e.error())) {
            trouble = e.getMessage();
            reader.leaders().doubt();
        } else {
            throw failure(e);
        }
    }

    private ApiException failure(ApiException cause) {
        boolean isTooNew = cause.error() == ErrorCode.UNSUPPORTED_VERSION && settings.protocol() == Protocol.CONSUMER;
        return new ApiException(
                cause.error(),
                "Group " + settings.group() + ": "
                        + (isTooNew
                                ? "The cluster does not offer group.protocol=consumer. Use group.protocol=classic."
                                : cause.getMessage()));
    }

    private void run(Client.Limits limits, Runnable calls) {
        client.patience().quietly(limits, () -> {
            calls.run();
            return null;
        });
    }

    /**
     * Commits, and leaves the group, so that others get the partitions at once. This has a few seconds, also if the
     * client has been told to give up.
     *
     * @throws ApiException if there are offsets that could not be committed
     */
    @Override
    public void close() {
        client.giveUpWhen(client.clock().deadlineIn(2L * FAREWELL_MS)::hasPassed);
        try {
            commitAtLast();
        } finally {
            try {
                run(Client.Limits.once(FAREWELL_MS), membership::leave);
            } catch (ApiException e) {
                // The coordinator removes the member when its session ends.
            }
            client.giveUpWhen(() -> false);
        }
    }

    private void commitAtLast() {
        var retries = client.retryFor(FAREWELL_MS);
        while (true) {
            try {
                run(Client.Limits.once(FAREWELL_MS), membership::commit);
                return;
            } catch (ApiException e) {
                boolean mayWork = ErrorCategories.isTemporary(e.error()) || e.error() == ErrorCode.STALE_MEMBER_EPOCH;
                if (!mayWork || !retries.another()) {
                    throw new ApiException(
                            e.error(),
                            "The last offsets of group " + settings.group() + " were not committed, so it will get"
                                    + " these records again. " + e.getMessage());
                }
            }
        }
    }
}
