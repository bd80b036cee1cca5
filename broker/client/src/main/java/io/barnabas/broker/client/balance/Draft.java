package io.barnabas.broker.client.balance;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A partition while a plan is made: where its replicas are in the cluster, and where they would be. */
final class Draft {
    final PartitionState state;
    final int topic;
    /** The bytes of one replica, and 0 if they are unknown. */
    final long size;

    private final Host[] old;
    private final int sources;
    /**
     * Filters with a bit for each old host, each planned host and each planned rack, modulo 64. A clear bit is a sure
     * no. In a large cluster, each object that a search reads is a cache miss, and these spare it the arrays.
     */
    private final long oldHostBits;

    private long hostBits;
    private long rackBits;
    private Replica[] replicas;
    private Host leader;
    private int copies;
    private boolean balanced;
    private String reason;

    Draft(PartitionState state, int topic, List<Host> hosts) {
        this.state = state;
        this.topic = topic;
        size = Math.max(0, state.bytes());
        old = hosts.toArray(new Host[0]);
        replicas = hosts.stream().map(host -> new Replica(this, host, false)).toArray(Replica[]::new);
        updateFilters();
        oldHostBits = hostBits;
        sources = (int) hosts.stream().filter(this::isSource).count();
        leader = old[0];
        hosts.forEach(host -> count(host, 1));
    }

    String name() {
        return state.topic() + "-" + state.index();
    }

    List<Replica> replicas() {
        return List.of(replicas);
    }

    int factor() {
        return replicas.length;
    }

    /** Returns where a replica would be. Unlike {@link #replicas()} it copies nothing, which matters in searches. */
    Host host(int replica) {
        return replicas[replica].host();
    }

    Host leader() {
        return leader;
    }

    Host oldLeader() {
        return old[0];
    }

    /** Tells whether the host has a replica that is up and in sync, so that others can copy from it. */
    boolean isSource(Host host) {
        return host.state.up() && wasOn(host) && state.inSync().contains(host.id());
    }

    boolean isOffline() {
        return sources == 0;
    }

    long unregistered() {
        return Stream.of(replicas).filter(replica -> !replica.host().registered).count();
    }

    /** Tells whether the controller would accept a reassignment, and could finish it. */
    boolean canChange() {
        return !isOffline() && unregistered() == 0;
    }

    /** Tells whether the host has the last good one of several replicas. */
    boolean dependsOn(Host host) {
        return sources == 1 && old.length > 1 && isSource(host);
    }

    /** Tells whether replicas and the leader may change although they need not. */
    boolean isBalanced() {
        return balanced;
    }

    boolean hasCopies() {
        return copies > 0;
    }

    boolean wasOn(Host host) {
        if ((oldHostBits & bit(host.index)) == 0) {
            return false;
        }
        for (Host each : old) {
            if (each == host) {
                return true;
            }
        }
        return false;
    }

    boolean isOn(Host host) {
        if ((hostBits & bit(host.index)) == 0) {
            return false;
        }
        for (Replica replica : replicas) {
            if (replica.host() == host) {
                return true;
            }
        }
        return false;
    }

    int replicasInRackOf(Host host) {
        if ((rackBits & bit(host.rack)) == 0) {
            return 0;
        }
        int count = 0;
        for (Replica replica : replicas) {
            count += replica.host().rack == host.rack ? 1 : 0;
        }
        return count;
    }

    /** Tells whether the host can take a replica. One that it was to lose for a good reason does not come back. */
    boolean fitsOn(Host host) {
        if (!host.open || isOn(host)) {
            return false;
        }
        return wasOn(host) ? host.excess() == 0 && replicas.length >= old.length : host.hasRoomFor(size);
    }

    void takePartInBalance() {
        balanced = canChange();
    }

    void leadFrom(Host host) {
        leader = host;
    }

    /** Notes why the partition moves. The first reason is the most urgent, and stays. */
    void because(String sentence) {
        if (reason == null) {
            reason = sentence;
        }
    }

    Replica add(Host host) {
        replicas = Arrays.copyOf(replicas, replicas.length + 1);
        replicas[replicas.length - 1] = new Replica(this, host, !wasOn(host));
        count(host, 1);
        updateFilters();
        return replicas[replicas.length - 1];
    }

    void remove(Replica replica) {
        replicas = Stream.of(replicas).filter(each -> each != replica).toArray(Replica[]::new);
        count(replica.host(), -1);
        updateFilters();
        if (leader == replica.host()) {
            leader = replicas[0].host();
        }
    }

    void moved(Host from, Host to) {
        count(from, -1);
        count(to, 1);
        updateFilters();
        if (leader == from) {
            leader = to;
        }
    }

    private void count(Host host, int sign) {
        boolean copy = !wasOn(host);
        host.add(sign * size, copy);
        copies += copy ? sign : 0;
    }

    private void updateFilters() {
        hostBits = 0;
        rackBits = 0;
        for (Replica replica : replicas) {
            hostBits |= bit(replica.host().index);
            rackBits |= bit(replica.host().rack);
        }
        for (Replica replica : replicas) {
            replica.updateClosedRacks();
        }
    }

    private static long bit(int index) {
        return 1L << (index % Long.SIZE);
    }

    /** Returns the reassignment, if anything has changed. Followers that stay keep their order. */
    Optional<Move> move() {
        if (copies == 0 && leader == old[0] && replicas.length == old.length) {
            return Optional.empty();
        }
        List<Integer> after = Stream.of(
                        Stream.of(leader), Stream.of(old), Stream.of(replicas).map(Replica::host))
                .flatMap(hosts -> hosts)
                .filter(this::isOn)
                .distinct()
                .map(Host::id)
                .toList();
        because(copies > 0 ? "Evens out the replicas." : "Evens out the leaders.");
        return Optional.of(new Move(state.topic(), state.index(), state.replicas(), after, copies * size, reason));
    }
}
