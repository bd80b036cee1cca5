package io.barnabas.broker.network.admission;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import io.barnabas.broker.network.memory.MemoryPool;
import io.barnabas.broker.pool.AddressGroups;

/**
 * The connections of one listener that have not logged in yet, and the limits of their number and their bytes. At a
 * limit, an old connection makes room and never the new one, so that a flood cannot keep out those who log in promptly.
 * Any thread.
 *
 * <p>Strangers share their file descriptors. If there are no more, a few strangers go without, as those that {@link
 * ConnectionAdmission} has not decided on do.
 */
public final class PreAuthConnections {
    /** Enough for a whole login with a password. */
    public static final int FREE_BYTES = MemoryPool.UNCOUNTED_BYTES;

    private static final int WITHOUT_DESCRIPTOR = 16;

    private final int most;
    private final long mostBytes;
    private final DescriptorSlots descriptors;
    private final Map<PreAuthHandler, Crowd> all = new HashMap<>();
    private final Map<String, Crowd> byNetwork = new HashMap<>();
    /** The largest comes first, and of equal ones the oldest. */
    private final TreeSet<Crowd> crowds = new TreeSet<>(
            Comparator.<Crowd>comparingInt(crowd -> -crowd.members.size()).thenComparingLong(crowd -> crowd.number));
    /** Those that have talkative members. The one with most bytes comes first, and of equal ones the oldest. */
    private final TreeSet<Crowd> byBytes = new TreeSet<>(
            Comparator.<Crowd>comparingLong(crowd -> -crowd.bytes).thenComparingLong(crowd -> crowd.number));

    private long crowdsEver;
    private long bytes;
    private int heldDescriptors;

    /** The strangers from one address, or from one network of IPv6, in which a machine can choose its addresses. */
    private static final class Crowd {
        final String network;
        final long number;
        /** The oldest comes first. */
        final Set<PreAuthHandler> members = new LinkedHashSet<>(2);
        /** The bytes of those that have sent more than {@link #FREE_BYTES}, in the order in which they did. */
        final Map<PreAuthHandler, Long> talkative = new LinkedHashMap<>();

        long bytes;

        Crowd(String network, long number) {
            this.network = network;
            this.number = number;
        }
    }

    public PreAuthConnections(int most, int maxFrameBytes, DescriptorSlots descriptors) {
        this.most = most;
        this.mostBytes = Math.max(2L * most * FREE_BYTES, 2L * maxFrameBytes);
        this.descriptors = descriptors;
    }

    public synchronized int size() {
        return all.size();
    }

    /** Counts a new connection. Returns the one that must close for it, or null. */
    synchronized PreAuthHandler enter(PreAuthHandler stranger, InetAddress address) {
        PreAuthHandler oldest = null;
        if (!makeRoom()) {
            oldest = crowds.first().members.iterator().next();
            remove(oldest);
        }
        var crowd = byNetwork.computeIfAbsent(AddressGroups.of(address), network -> new Crowd(network, crowdsEver++));
        crowds.remove(crowd);
        crowd.members.add(stranger);
        crowds.add(crowd);
        all.put(stranger, crowd);
        return oldest;
    }

    private boolean makeRoom() {
        if (all.size() >= Math.min(most, Math.max(WITHOUT_DESCRIPTOR, descriptors.limit() / 4))) {
            return false;
        }
        if (descriptors.tryTake()) {
            heldDescriptors++;
        }
        return all.size() < heldDescriptors + WITHOUT_DESCRIPTOR;
    }

    /** Notes how many bytes a stranger has sent in all. Returns those that must close for them. */
    synchronized List<PreAuthHandler> hasSent(PreAuthHandler stranger, long totalBytes) {
        var oldest = new ArrayList<PreAuthHandler>(0);
        var crowd = all.get(stranger);
        if (crowd != null) {
            var before = crowd.talkative.put(stranger, totalBytes);
            addBytes(crowd, totalBytes - (before == null ? 0 : before));
        }
        while (bytes > mostBytes) {
            var next = byBytes.first().talkative.keySet().iterator().next();
            leave(next);
            oldest.add(next);
        }
        return oldest;
    }

    private void addBytes(Crowd crowd, long more) {
        byBytes.remove(crowd);
        crowd.bytes += more;
        bytes += more;
        if (!crowd.talkative.isEmpty()) {
            byBytes.add(crowd);
        }
    }

    /** Forgets a connection that has closed. Idempotent. */
    synchronized void leave(PreAuthHandler stranger) {
        if (remove(stranger) && heldDescriptors > all.size()) {
            heldDescriptors--;
            descriptors.give();
        }
    }

    /** What a connection that has logged in takes along. */
    enum Farewell {
        DESCRIPTOR,
        NOTHING,
        /** It had to make room a moment ago, and is being closed. */
        TOO_LATE
    }

    /** Forgets a connection that has logged in. */
    synchronized Farewell loggedIn(PreAuthHandler stranger) {
        if (!remove(stranger)) {
            return Farewell.TOO_LATE;
        }
        if (heldDescriptors == 0) {
            return Farewell.NOTHING;
        }
        heldDescriptors--;
        return Farewell.DESCRIPTOR;
    }

    private boolean remove(PreAuthHandler stranger) {
        var crowd = all.remove(stranger);
        if (crowd == null) {
            return false;
        }
        crowds.remove(crowd);
        crowd.members.remove(stranger);
        if (crowd.members.isEmpty()) {
            byNetwork.remove(crowd.network);
        } else {
            crowds.add(crowd);
        }
        var sent = crowd.talkative.remove(stranger);
        if (sent != null) {
            addBytes(crowd, -sent);
        }
        return true;
    }
}
