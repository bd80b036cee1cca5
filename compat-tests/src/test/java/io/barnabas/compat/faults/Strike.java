package io.barnabas.compat.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The random fault of one round of a soak. It depends on nothing but the seed. */
record Strike(NodeFault fault, Target target, Set<Integer> victims, int leader) {
    /** The node whose process lives through the whole soak, so that a leak can show. */
    static final int SURVIVOR = 1;

    private static final Set<NodeFault> DEADLY = EnumSet.of(NodeFault.KILL, NodeFault.RESTART, NodeFault.FAILING_DISK);
    private static final List<Integer> ALL =
            IntStream.rangeClosed(1, Nodes.COUNT).boxed().toList();

    static Strike next(Random random) {
        var faults = List.of(NodeFault.values());
        var fault = faults.get(random.nextInt(faults.size()));
        var candidates = new ArrayList<>(ALL);
        candidates.removeIf(id -> id == SURVIVOR && DEADLY.contains(fault));
        Collections.shuffle(candidates, random);
        boolean hitsTwo = fault.suits(Target.TWO) && random.nextInt(5) == 0;
        // For a single victim, the target only says which of its disks fails.
        var single = random.nextBoolean() ? Target.CONTROLLER : Target.FOLLOWER;
        return new Strike(
                fault,
                hitsTwo ? Target.TWO : single,
                new TreeSet<>(candidates.subList(0, hitsTwo ? 2 : 1)),
                ALL.get(random.nextInt(ALL.size())));
    }

    Combination.Roles roles() {
        return new Combination.Roles(victims, leader, Set.copyOf(ALL));
    }

    Optional<NodeFault> faultOf(Node node) {
        return victims.contains(node.id()) ? Optional.of(fault) : Optional.empty();
    }

    @Override
    public String toString() {
        return fault + " of " + victims;
    }
}
