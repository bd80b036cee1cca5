package io.barnabas.broker.coordinator.group.streams.tasks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The assignor {@code sticky}. The numbers of active tasks of any two members differ by at most one. Within that rule, a
 * task stays with its member, else goes to a process that has its state, else to the least loaded process. Standby tasks
 * are placed in the same order of preference, and never in a process that has the task already.
 */
public final class StickyAssignor {
    public static final String NAME = "sticky";

    private static final Comparator<Seat> SEATS_BY_LOAD =
            Comparator.<Seat>comparingInt(seat -> seat.tasks.size()).thenComparing(seat -> seat.memberId);
    private static final Comparator<Instance> INSTANCES_BY_LOAD = Comparator.<Instance>comparingDouble(
                    instance -> (double) instance.tasks.size() / instance.seats.size())
            .thenComparing(instance -> instance.processId);

    private final List<Seat> seats = new ArrayList<>();
    private final TreeSet<Instance> instances = new TreeSet<>(INSTANCES_BY_LOAD);
    private final Map<StreamsTask, Seat> lastActive = new HashMap<>();

    /** For each task, the members that have its state; the best comes first. */
    private final Map<StreamsTask, List<Seat>> withState = new HashMap<>();

    private int evenShare;

    /** How many more members may get one active task more than the even share. */
    private int extras;

    /**
     * A member as the assignor sees it.
     *
     * @param last its last target assignment
     * @param offsets how far the state on its disk has come, as it has reported
     */
    public record Member(
            String id, String processId, Map<StreamsTask, TaskRole> last, Map<StreamsTask, Long> offsets) {}

    /** A process. Its members are threads that share one state directory. */
    private static final class Instance {
        final String processId;
        final TreeSet<Seat> seats = new TreeSet<>(SEATS_BY_LOAD);
        final Set<StreamsTask> tasks = new HashSet<>();

        Instance(String processId) {
            this.processId = processId;
        }
    }

    /** A member with the tasks that it has got so far. */
    private static final class Seat {
        final String memberId;
        final Instance instance;
        final Map<StreamsTask, TaskRole> tasks = new HashMap<>();

        Seat(String memberId, Instance instance) {
            this.memberId = memberId;
            this.instance = instance;
        }
    }

    private StickyAssignor(Collection<Member> members) {
        var byProcess = new HashMap<String, Instance>();
        var progress = new HashMap<StreamsTask, Map<Seat, Long>>();
        for (var member : members) {
            var seat = new Seat(member.id(), byProcess.computeIfAbsent(member.processId(), Instance::new));
            seat.instance.seats.add(seat);
            seats.add(seat);
            var offsets = new HashMap<>(member.offsets());
            member.last().forEach((task, role) -> {
                // A task that is running is ahead of any state that only lies on a disk.
                offsets.put(task, Long.MAX_VALUE);
                if (role == TaskRole.ACTIVE) {
                    lastActive.put(task, seat);
                }
            });
            offsets.forEach((task, offset) ->
                    progress.computeIfAbsent(task, none -> new HashMap<>()).put(seat, offset));
        }
        instances.addAll(byProcess.values());
        progress.forEach((task, offsets) -> withState.put(
                task,
                offsets.keySet().stream()
                        .sorted(Comparator.<Seat, Long>comparing(offsets::get)
                                .reversed()
                                .thenComparing(seat -> seat.memberId))
                        .toList()));
    }

    /**
     * Returns the tasks of each member, by member id.
     *
     * @param members not empty
     * @param stateful only these tasks get standby tasks
     */
    public static Map<String, Map<StreamsTask, TaskRole>> assign(
            Collection<Member> members, List<StreamsTask> tasks, Predicate<StreamsTask> stateful, int standbyReplicas) {
        var assignor = new StickyAssignor(members);
        // In this order, a member with too many tasks keeps some of each subtopology.
        var byPartition = tasks.stream()
                .sorted(Comparator.comparingInt(StreamsTask::partition).thenComparing(StreamsTask::subtopology))
                .toList();
        assignor.assignActive(byPartition);
        assignor.assignStandby(byPartition.stream().filter(stateful).toList(), standbyReplicas, tasks.size());
        var assignment = new TreeMap<String, Map<StreamsTask, TaskRole>>();
        assignor.seats.forEach(seat -> assignment.put(seat.memberId, seat.tasks));
        return assignment;
    }

    private void assignActive(List<StreamsTask> tasks) {
        evenShare = tasks.size() / seats.size();
        extras = tasks.size() % seats.size();
        var open = giveActive(tasks, lastActive::get);
        open = giveActive(open, task -> first(withState(task), best -> true));
        open = giveActive(open, task -> first(nearState(task), this::hasRoom));
        // Sorted by subtopology, so that each is spread over all processes.
        Collections.sort(open);
        var candidates = new TreeSet<>(instances);
        for (var task : open) {
            var instance = candidates.pollFirst();
            while (!hasRoom(instance.seats.first())) {
                instance = candidates.pollFirst();
            }
            giveActive(instance.seats.first(), task);
            candidates.add(instance);
        }
    }

    /** Returns the tasks for which {@code choice} had no member with room. */
    private List<StreamsTask> giveActive(List<StreamsTask> tasks, Function<StreamsTask, Seat> choice) {
        var open = new ArrayList<StreamsTask>();
        for (var task : tasks) {
            var seat = choice.apply(task);
            if (seat != null && hasRoom(seat)) {
                giveActive(seat, task);
            } else {
                open.add(task);
            }
        }
        return open;
    }

    private void giveActive(Seat seat, StreamsTask task) {
        if (seat.tasks.size() == evenShare) {
            extras--;
        }
        give(seat, task, TaskRole.ACTIVE);
    }

    private boolean hasRoom(Seat seat) {
        return seat.tasks.size() < evenShare + (extras > 0 ? 1 : 0);
    }

    private void assignStandby(List<StreamsTask> tasks, int wanted, int activeTasks) {
        int copies = Math.min(wanted, instances.size() - 1);
        long quota = (activeTasks + (long) copies * tasks.size() + seats.size() - 1) / seats.size();
        var open = new ArrayList<StreamsTask>();
        for (var task : tasks) {
            Predicate<Seat> fits = seat -> seat.tasks.size() < quota && !seat.instance.tasks.contains(task);
            for (int copy = 0; copy < copies; copy++) {
                var seat = first(nearState(task), fits);
                if (seat == null) {
                    open.add(task);
                } else {
                    give(seat, task, TaskRole.STANDBY);
                }
            }
        }
        Collections.sort(open);
        for (var task : open) {
            var seat = first(instances, instance -> !instance.tasks.contains(task))
                    .seats
                    .first();
            // If the quota is passed anyway, moving the state gains nothing.
            var keeper = seat.tasks.size() < quota
                    ? null
                    : first(withState(task), other -> !other.instance.tasks.contains(task));
            give(keeper == null ? seat : keeper, task, TaskRole.STANDBY);
        }
    }

    private List<Seat> withState(StreamsTask task) {
        return withState.getOrDefault(task, List.of());
    }

    /** Each member that has the task's state, followed by the least loaded member of its process. */
    private List<Seat> nearState(StreamsTask task) {
        return withState(task).stream()
                .flatMap(seat -> Stream.of(seat, seat.instance.seats.first()))
                .toList();
    }

    private static <T> T first(Collection<T> candidates, Predicate<T> test) {
        return candidates.stream().filter(test).findFirst().orElse(null);
    }

    private void give(Seat seat, StreamsTask task, TaskRole role) {
        // Both sets are ordered by load, which is about to change.
        instances.remove(seat.instance);
        seat.instance.seats.remove(seat);
        seat.tasks.put(task, role);
        seat.instance.tasks.add(task);
        seat.instance.seats.add(seat);
        instances.add(seat.instance);
    }
}
