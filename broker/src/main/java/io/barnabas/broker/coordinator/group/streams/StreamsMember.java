package io.barnabas.broker.coordinator.group.streams;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

import io.barnabas.broker.coordinator.group.state.MemberTimers;
import io.barnabas.broker.coordinator.group.streams.tasks.Task;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest;
import io.barnabas.protocol.message.StreamsGroupHeartbeatRequest.TaskOffset;

/** A member of a streams group. Only its group changes its profile and its progress. */
final class StreamsMember {
    static final int OBJECT_BYTES = 2_000;
    private static final int OFFSET_BYTES = 150;
    private static final int MAX_OFFSETS = 100_000;

    private final String id;
    private final MemberTimers timers;
    private Profile profile = Profile.NONE;
    private Progress progress = Progress.NONE;

    // The log has none of the following.
    private Map<Task, Long> offsets = Map.of();
    private Map<Task, Long> endOffsets = Map.of();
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

    Profile profile() {
        return profile;
    }

    void profile(Profile next) {
        profile = next;
    }

    Progress progress() {
        return progress;
    }

    void progress(Progress next) {
        progress = next;
    }

    /** How far the state of tasks has come on the member's disk. */
    Map<Task, Long> offsets() {
        return offsets;
    }

    Map<Task, Long> endOffsets() {
        return endOffsets;
    }

    /**
     * Keeps the offsets that a heartbeat reports for real tasks. They only improve the assignment, so they are dropped if
     * there is no memory for them.
     */
    void report(StreamsGroupHeartbeatRequest request, Predicate<Task> mayExist, LongPredicate hasRoomFor) {
        offsets = updated(offsets, request.taskOffsets(), mayExist, hasRoomFor);
        endOffsets = updated(endOffsets, request.taskEndOffsets(), mayExist, hasRoomFor);
    }

    private static Map<Task, Long> updated(
            Map<Task, Long> known, List<TaskOffset> sent, Predicate<Task> mayExist, LongPredicate hasRoomFor) {
        if (sent == null) {
            return known;
        }
        var next = new TreeMap<Task, Long>();
        for (var one : sent.subList(0, Math.min(sent.size(), MAX_OFFSETS))) {
            var task = new Task(one.subtopologyId(), one.partition());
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

    private static long heapBytes(Map<Task, Long> reported) {
        return reported.keySet().stream()
                .mapToLong(task -> OFFSET_BYTES + 2L * task.subtopology().length())
                .sum();
    }

    /** Names the member in a log line. */
    String text() {
        return profile.instanceId() == null ? id : id + " (instance " + profile.instanceId() + ")";
    }
}
