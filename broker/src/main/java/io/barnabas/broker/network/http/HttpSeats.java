package io.barnabas.broker.network.http;

import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.pool.EvictingPool;

/**
 * The connections of an HTTP server, and the limits of their number, their memory and their time. At a limit, the
 * holder with most makes room, with the connection that has kept the server waiting longest. The holder is the client's
 * principal, or else its address. A connection is never closed while its response is computed. Any thread.
 */
final class HttpSeats {
    /** For a request to arrive, and again for its response to be read. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A holder whose connection had to make room gets no grace for so long, or its flood would fill the backlog. */
    private static final long WITHOUT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What is left of the grace during that time on a port for applications. */
    private static final long SHORT_GRACE_NANOS = WITHOUT_GRACE_NANOS / 2;

    /** The grace of unread input, and of the waiting requests of the only user. A cold broker can take so long for a crowd. */
    private static final long LONG_GRACE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private static final long LOOK_AGAIN_MS = 20;

    private final HttpLimits limits;
    private final LongSupplier nanoTime;
    private final EvictingPool<Seat> memory;
    private final Set<Seat> taken = new LinkedHashSet<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private String floodingHolder;
    private Phase floodingPhase;
    private long floodSeenNanos;
    private boolean isClosed;

    enum Phase {
        /** Between two requests, and after the last. */
        IDLE,
        /** The client sends a request or reads a response. */
        TRANSFERRING,
        /** The request waits for its authentication, or for its share of the heap. */
        QUEUED,
        COMPUTING
    }

    /** The place of one connection. */
    final class Seat {
        private final CompletableFuture<Phase> eviction = new CompletableFuture<>();
        private volatile String holder;
        private Phase phase = Phase.TRANSFERRING;
        private long sinceNanos = nanoTime.getAsLong();

        private boolean hasBegunTls;
        private boolean isIdentified;
        private volatile BooleanSupplier hasUnreadInput = () -> false;
        private OptionalLong pausedAtNanos = OptionalLong.empty();

        private Seat(String holder) {
            this.holder = holder;
        }

        /** Completes with the phase at that time when the connection must end. */
        CompletionStage<Phase> eviction() {
            return eviction;
        }

        /** Returns false if the connection has been evicted. */
        boolean begin(Phase next) {
            synchronized (HttpSeats.this) {
                phase = next;
                sinceNanos = pausedAtNanos.orElseGet(nanoTime);
                return !eviction.isDone();
            }
        }

        /** The time until {@link #resumeClock} does not count, because the TLS handshake waits for the server. */
        void pauseClock() {
            synchronized (HttpSeats.this) {
                if (!hasBegunTls && limits.servesApplications()) {
                    // The client's first message may have waited for the event loop all the time so far.
                    sinceNanos = nanoTime.getAsLong();
                }
                hasBegunTls = true;
                pausedAtNanos = OptionalLong.of(pausedAtNanos.orElseGet(nanoTime));
            }
        }

        void resumeClock() {
            synchronized (HttpSeats.this) {
                long now = nanoTime.getAsLong();
                sinceNanos = now - waitedNanos(now);
                pausedAtNanos = OptionalLong.empty();
            }
        }

        /** The test tells whether bytes that the connection wants have arrived. It must not block. */
        void watchInput(BooleanSupplier test) {
            hasUnreadInput = test;
        }

        /** Whether the event loop is late rather than the client. This ends too, because a client can keep sending. */
        private boolean waitsForServer(long now) {
            return limits.servesApplications() && waitedNanos(now) < LONG_GRACE_NANOS && hasUnreadInput.getAsBoolean();
        }

        private long waitedNanos(long now) {
            return pausedAtNanos.orElse(now) - sinceNanos;
        }

        String holder() {
            return holder;
        }

        void heldBy(String next) {
            synchronized (HttpSeats.this) {
                count(holder, -1);
                count(next, 1);
                holder = next;
                isIdentified = true;
            }
        }

        /** Says how much heap the connection keeps now. Two fit at any size, so that a large download is possible. */
        void hold(long bytes) {
            if (bytes <= HttpLimits.SMALL_BYTES) {
                memory.remove(this);
            } else {
                memory.takeOrReplace(holder, this, Math.min(bytes, limits.transferBytes() / 2))
                        .forEach(Seat::evict);
            }
        }

        /** Whether to end the connection with this response. Closing it later could cross the client's next request. */
        boolean shouldYield() {
            synchronized (HttpSeats.this) {
                return limits.servesApplications()
                        && taken.size() > limits.connections() * 3 / 4
                        && counts.get(holder) >= taken.size() / counts.size();
            }
        }

        private void evict() {
            synchronized (HttpSeats.this) {
                eviction.complete(phase);
            }
        }

        /** Called when the connection is closed, and no handler works for it. */
        void leave() {
            memory.remove(this);
            synchronized (HttpSeats.this) {
                if (taken.remove(this)) {
                    count(holder, -1);
                    HttpSeats.this.notifyAll();
                }
            }
        }
    }

    HttpSeats(HttpLimits limits, LongSupplier nanoTime) {
        this.limits = limits;
        this.memory = new EvictingPool<>(limits.transferBytes());
        this.nanoTime = nanoTime;
    }

    /** Waits until there is room for a new connection. Empty if the server has been closed. */
    synchronized Optional<Seat> take(InetAddress client) throws InterruptedException {
        while (taken.size() >= limits.connections() && !isClosed) {
            makeRoom();
            wait(LOOK_AGAIN_MS);
        }
        if (isClosed) {
            return Optional.empty();
        }
        var seat = new Seat(AddressGroups.of(client));
        taken.add(seat);
        count(seat.holder, 1);
        return Optional.of(seat);
    }

    private void count(String holder, int change) {
        counts.merge(holder, change, (before, added) -> before + added == 0 ? null : before + added);
    }

    private void makeRoom() {
        if (taken.stream().anyMatch(seat -> seat.eviction.isDone())) {
            return;
        }
        long now = nanoTime.getAsLong();
        var candidates =
                taken.stream().filter(seat -> seat.phase != Phase.COMPUTING).toList();
        int most = candidates.stream()
                .mapToInt(seat -> counts.get(seat.holder))
                .max()
                .orElse(0);
        boolean isContested = taken.stream()
                        .filter(seat -> seat.isIdentified)
                        .map(Seat::holder)
                        .distinct()
                        .count()
                > 1;
        candidates.stream()
                .filter(seat -> counts.get(seat.holder) == most
                        && !hasGrace(seat, now, isContested)
                        && !seat.waitsForServer(now))
                .max(Comparator.<Seat, Boolean>comparing(seat -> seat.phase == Phase.IDLE)
                        .thenComparingLong(seat -> seat.waitedNanos(now)))
                .ifPresent(seat -> {
                    if (seat.phase != Phase.IDLE) {
                        floodingHolder = seat.holder;
                        floodingPhase = seat.phase;
                        floodSeenNanos = now;
                    }
                    seat.evict();
                });
    }

    private boolean hasGrace(Seat seat, long now, boolean isContested) {
        boolean floods = seat.holder.equals(floodingHolder) && now - floodSeenNanos < WITHOUT_GRACE_NANOS;
        long waited = seat.waitedNanos(now);
        if (!limits.servesApplications()) {
            return seat.phase != Phase.IDLE && !floods && waited < limits.graceNanos();
        }
        // One slow client must not cost a crowd behind the same address its connections, least of all amid handshakes.
        if (floods && seat.phase == floodingPhase && (seat.phase == Phase.QUEUED || !seat.hasBegunTls)) {
            return waited < SHORT_GRACE_NANOS;
        }
        boolean waitsAlone = seat.phase == Phase.QUEUED && seat.isIdentified && !isContested;
        return waited < (waitsAlone ? LONG_GRACE_NANOS : limits.graceNanos());
    }

    /** Ends the connections whose time is over. */
    synchronized void expire() {
        long now = nanoTime.getAsLong();
        for (var seat : taken) {
            if (seat.phase != Phase.COMPUTING
                    && seat.waitedNanos(now) > (seat.phase == Phase.TRANSFERRING ? SLOW_NANOS : IDLE_NANOS)
                    && !seat.waitsForServer(now)) {
                seat.evict();
            }
        }
    }

    synchronized int size() {
        return taken.size();
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
