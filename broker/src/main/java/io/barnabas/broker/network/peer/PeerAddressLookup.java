package io.barnabas.broker.network.peer;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

import io.netty.util.NetUtil;

/** Looks up the addresses of other nodes. Any thread; never blocks. */
public final class PeerAddressLookup {
    /**
     * Asks the system. A lookup may block for many seconds, so each gets a thread of its own, and no name waits for
     * another. A connection has at most one lookup at a time, which limits the threads.
     */
    public static final PeerAddressLookup SYSTEM = new PeerAddressLookup(task -> {
        var thread = new Thread(task, "name-lookup");
        thread.setDaemon(true);
        thread.start();
    });

    private static final String CACHE_S = "1";
    /** The value in the JDK's own file java.security. */
    private static final String NEGATIVE_CACHE_OF_JDK_S = "10";

    private final Executor threads;
    private final Lookup lookup;

    /** Finds all addresses of a name, and may block. */
    interface Lookup {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    private PeerAddressLookup(Executor threads, Lookup lookup) {
        this.threads = threads;
        this.lookup = lookup;
    }

    /** @param threads run the lookups, which may take long */
    PeerAddressLookup(Executor threads) {
        this(threads, InetAddress::getAllByName);
    }

    /** The same threads with another source of addresses. */
    PeerAddressLookup using(Lookup other) {
        return new PeerAddressLookup(threads, other);
    }

    /**
     * Makes the JVM forget addresses, and names that it did not find, after a second instead of 30 and 10 seconds. A
     * container that starts again often has a new address, and its name does not exist in between. Nodes look up a name
     * only to connect, so the name server gets few requests. The user's own settings stay. Call this before the first
     * lookup, and only in a process that belongs to the node.
     */
    public static void shortenCache() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", CACHE_S));
        }
        if (NEGATIVE_CACHE_OF_JDK_S.equals(Security.getProperty("networkaddress.cache.negative.ttl"))) {
            Security.setProperty(
                    "networkaddress.cache.negative.ttl", System.getProperty("sun.net.inetaddr.negative.ttl", CACHE_S));
        }
    }

    /** Completes, on any thread, with all addresses of a host; with none if the name is unknown. */
    CompletionStage<List<InetAddress>> addressesOf(String host) {
        var literal = host.contains("%") ? null : NetUtil.createInetAddressFromIpAddressString(host);
        if (literal != null) {
            return CompletableFuture.completedFuture(List.of(literal));
        }
        var found = new CompletableFuture<List<InetAddress>>();
        try {
            threads.execute(() -> {
                try {
                    found.complete(List.of(lookup.addressesOf(host)));
                } catch (UnknownHostException | RuntimeException e) {
                    found.complete(List.of());
                }
            });
        } catch (RuntimeException | OutOfMemoryError e) {
            // There is no thread now. The caller tries again later.
            found.complete(List.of());
        }
        return found;
    }
}
