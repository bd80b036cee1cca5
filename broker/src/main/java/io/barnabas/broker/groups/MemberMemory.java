package io.barnabas.broker.groups;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.broker.coordinator.group.state.GroupCounts.Count;
import io.barnabas.broker.coordinator.group.state.Member;
import io.barnabas.broker.coordinator.group.state.MemberProfile;
import io.barnabas.protocol.message.ConsumerGroupHeartbeatRequest;
import io.barnabas.protocol.message.JoinGroupRequest;
import io.barnabas.protocol.message.SyncGroupRequest;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap that the members of all groups take on this broker. Clients choose how much a member says about
 * itself, and how long the broker remembers it. Any thread.
 */
public final class MemberMemory {
    private static final Logger LOG = LoggerFactory.getLogger(MemberMemory.class);
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 3;
    private static final long BETWEEN_LINES_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final GroupTotals totals;
    private final Clock clock;
    private final AtomicLong nextLineNanos;

    MemberMemory(GroupTotals totals, Clock clock) {
        this.totals = totals;
        this.clock = clock;
        this.nextLineNanos = new AtomicLong(clock.nanoTime());
    }

    public boolean hasRoomFor(JoinGroupRequest request) {
        long bytes = Member.OBJECT_BYTES;
        for (var protocol : request.protocols()) {
            bytes += Member.PROTOCOL_BYTES + protocol.metadata().length;
        }
        return hasRoomFor(bytes);
    }

    public boolean hasRoomFor(SyncGroupRequest request) {
        long bytes = 0;
        for (var assignment : request.assignments()) {
            bytes += assignment.assignment().length;
        }
        return hasRoomFor(bytes);
    }

    public boolean hasRoomFor(ConsumerGroupHeartbeatRequest request) {
        var topics = request.subscribedTopicNames();
        return hasRoomFor((request.memberEpoch() == 0 ? Member.OBJECT_BYTES : 0)
                + (topics == null ? 0 : (long) topics.size() * MemberProfile.TOPIC_BYTES));
    }

    /**
     * A request gets at most half of the free memory, so that small members still find room when a few large ones have
     * taken most of it.
     */
    public boolean hasRoomFor(long bytes) {
        if (bytes == 0) {
            return true;
        }
        long usedBytes = totals.get(Count.MEMBER_BYTES);
        boolean hasRoom = bytes <= (MAX_BYTES - usedBytes) / 2;
        if (!hasRoom) {
            log(bytes, usedBytes);
        }
        return hasRoom;
    }

    private void log(long bytes, long usedBytes) {
        long now = clock.nanoTime();
        long next = nextLineNanos.get();
        if (now - next >= 0 && nextLineNanos.compareAndSet(next, now + BETWEEN_LINES_NANOS)) {
            LOG.warn(
                    "Refusing a member of a group that needs {} bytes of memory, because the members of all groups use {}"
                            + " of {} bytes. It gets COORDINATOR_NOT_AVAILABLE and tries again. Raise -Xmx if you need"
                            + " so many members",
                    bytes,
                    usedBytes,
                    MAX_BYTES);
        }
    }
}
