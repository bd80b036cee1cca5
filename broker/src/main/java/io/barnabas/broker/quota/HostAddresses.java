package io.barnabas.broker.quota;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.protocol.acl.ClientHost;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last known addresses of the hosts in the limits for connections. Names are resolved in the background, because a
 * name server may hang, and again and again, because a host may get another address. Any thread.
 */
final class HostAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(HostAddresses.class);
    private static final long REPEAT_MS = 10_000;

    private final NameService service;
    private final Runnable onChange;

    // Guarded by this object, which is not held during a lookup or during onChange.
    private Set<String> names = Set.of();
    /** A name that has never resolved has no addresses, and one that has not been tried is missing. */
    private final Map<String, List<InetAddress>> known = new HashMap<>();

    private boolean repeats;

    /** @param onChange runs in the background when a name has got other addresses */
    HostAddresses(NameService service, Runnable onChange) {
        this.service = service;
        this.onChange = onChange;
    }

    static boolean isName(String host) {
        return ClientHost.parse(host).length == 0;
    }

    /** Never blocks; none for a name that has not been resolved yet. */
    synchronized List<InetAddress> of(String host) {
        try {
            return isName(host)
                    ? known.getOrDefault(host, List.of())
                    : List.of(InetAddress.getByAddress(ClientHost.parse(host)));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("An address has 4 or 16 bytes", e);
        }
    }

    /** Keeps these names resolved from now on, and forgets all others. */
    synchronized void follow(Set<String> wanted) {
        var added = wanted.stream()
                .filter(name -> !names.contains(name) && !known.containsKey(name))
                .toList();
        names = Set.copyOf(wanted);
        known.keySet().retainAll(names);
        if (!added.isEmpty()) {
            service.schedule(0, () -> added.forEach(this::renew));
        }
        if (!repeats) {
            scheduleRepeat();
        }
    }

    /** Resolves a name before it is followed, which may block. */
    void resolveNow(String name) {
        store(name, service.lookUp(name));
    }

    private synchronized void scheduleRepeat() {
        repeats = !names.isEmpty();
        if (repeats) {
            service.schedule(REPEAT_MS, this::repeat);
        }
    }

    private void repeat() {
        try {
            followed().forEach(this::renew);
        } finally {
            scheduleRepeat();
        }
    }

    private synchronized Set<String> followed() {
        return names;
    }

    private void renew(String name) {
        if (store(name, service.lookUp(name))) {
            onChange.run();
        }
    }

    /** Returns whether the name has other addresses now. A failed lookup leaves the last ones. */
    private synchronized boolean store(String name, List<InetAddress> found) {
        if (found.isEmpty()) {
            if (known.putIfAbsent(name, found) == null) {
                LOG.warn("The limits of connections do not know the host {} until its name resolves", name);
            }
            return false;
        }
        return !found.equals(known.put(name, found));
    }
}
