package io.barnabas.broker.coordinator.group.streams;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.barnabas.broker.coordinator.group.state.MemberTimers;
import io.barnabas.broker.coordinator.group.streams.tasks.StreamsTask;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.TaskOffset;

/** A member of a streams group. Only its group changes its profile and its progress. */
final class StreamsMember {
    static final int OBJECT_BYTES = 2_000;
    private static final int OFFSET_BYTES = 150;
    private static final int MAX_OFFSETS = 100_000;

    private final String id;
    private final MemberTimers timers;
    private StreamsMemberProfile profile = StreamsMemberProfile.NONE;
    private StreamsMemberProgress progress = StreamsMemberProgress.NONE;

    // The log has none of the following.
    private Map<StreamsTask, Long> offsets = Map.of();
    private Map<StreamsTask, Long> endOffsets = Map.of();
    private boolean knowsEndpoints;

    StreamsMember(String id, MemberTimers timers) {
        this.id = id;
        this.timers = timers;
    }

    String id() {
        return id;
    }

    MemberTimers timers() {
        return timers;
    }

    StreamsMemberProfile profile() {
        return profile;
    }

    void profile(StreamsMemberProfile next) {
        profile = next;
    }

    StreamsMemberProgress progress() {
        return progress;
    }

    void progress(StreamsMemberProgress next) {
        progress = next;
    }

    /** How far the state of tasks has come on the member's disk. */
    Map<StreamsTask, Long> offsets() {
        return offsets;
    }

    Map<StreamsTask, Long> endOffsets() {
        return endOffsets;
    }

    /**
     * Keeps the offsets that a heartbeat reports for real tasks. They only improve the assignment, so they are dropped if
     * there is no memory for them.
     */
    void report(StreamsGroupHeartbeatRequest request, Predicate<StreamsTask> mayExist, LongPredicate hasRoomFor) {
        offsets = updated(offsets, request.taskOffsets(), mayExist, hasRoomFor);
        endOffsets = updated(endOffsets, request.taskEndOffsets(), mayExist, hasRoomFor);
    }

    private static Map<StreamsTask, Long> updated(
            Map<StreamsTask, Long> known,
            List<TaskOffset> sent,
            Predicate<StreamsTask> mayExist,
            LongPredicate hasRoomFor) {
        if (sent == null) {
            return known;
        }
        var next = new TreeMap<StreamsTask, Long>();
        for (var one : sent.subList(0, Math.min(sent.size(), MAX_OFFSETS))) {
            var task = new StreamsTask(one.subtopologyId(), one.partition());
            if (mayExist.test(task)) {
                next.put(task, one.offset());
            }
        }
        return hasRoomFor.test(Math.max(0, heapBytes(next) - heapBytes(known))) ? next : Map.of();
    }

    /** Whether this coordinator has sent it the endpoints. Their epoch starts again with each coordinator. */
    boolean knowsEndpoints() {
        return knowsEndpoints;
    }

    void toldEndpoints() {
        knowsEndpoints = true;
    }

    /** The approximate size on the heap, without its tasks. */
    long heapBytes() {
        return OBJECT_BYTES + 10L * id.length() + profile.heapBytes() + heapBytes(offsets) + heapBytes(endOffsets);
    }

    private static long heapBytes(Map<StreamsTask, Long> reported) {
        return reported.keySet().stream()
                .mapToLong(task -> OFFSET_BYTES + 2L * task.subtopology().length())
                .sum();
    }

    /** Names the member in a log line. */
    String text() {
        return profile.instanceId() == null ? id : id + " (instance " + profile.instanceId() + ")";
    }
}
