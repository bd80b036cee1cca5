package io.barnabas.broker.http;

import java.io.IOException;
import java.net.Socket;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.barnabas.broker.pool.AddressGroups;
import io.barnabas.broker.pool.EvictingPool;

/**
 * The connections of the admin port, and the limits of their number, their memory and their time. At a limit, the
 * address that holds most makes room, with the connection that has kept the server waiting longest. A connection is
 * never closed while its response is computed. Any thread.
 */
final class HttpSeats {
    static final int MAX_CONNECTIONS = 64;
    /** For a request to arrive, and again for its response to be read. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);
    /** A client that is not slow needs a moment, too. */
    static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** An address whose connection had to make room gets no grace for so long, or its flood would fill the backlog. */
    private static final long WITHOUT_GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Less than this is not counted, because it is bounded by the number of connections. */
    private static final int SMALL_BYTES = 32 << 10;

    private static final long LOOK_AGAIN_MS = 20;

    private final LongSupplier nanoTime;
    private final long mostBytes;
    private final EvictingPool<Seat> memory;
    private final Set<Seat> taken = new LinkedHashSet<>();
    private String floodingAddress;
    private long floodSeenNanos;
    private boolean isClosed;

    enum Phase {
        /** Between two requests. */
        IDLE,
        /** The client sends a request or reads a response. */
        TRANSFERRING,
        COMPUTING
    }

    /** The place of one connection. */
    final class Seat {
        private final Socket socket;
        private final String address;
        private Phase phase = Phase.TRANSFERRING;
        private long sinceNanos;

        private Seat(Socket socket) {
            this.socket = socket;
            this.address = AddressGroups.of(socket.getInetAddress());
        }

        void begin(Phase next) {
            synchronized (HttpSeats.this) {
                phase = next;
                sinceNanos = nanoTime.getAsLong();
            }
        }

        /** Says how much heap the connection keeps now. Two fit at any size, so that a large download is possible. */
        void hold(long bytes) {
            if (bytes <= SMALL_BYTES) {
                memory.remove(this);
            } else {
                memory.takeOrReplace(address, this, Math.min(bytes, mostBytes / 2))
                        .forEach(Seat::disconnect);
            }
        }

        /** Wakes the connection's thread if it waits for the client. */
        private void disconnect() {
            try {
                socket.close();
            } catch (IOException e) {
                // The descriptor is released all the same.
            }
        }

        /** Called last. Only now is the descriptor free for certain. */
        void leave() {
            disconnect();
            memory.remove(this);
            synchronized (HttpSeats.this) {
                taken.remove(this);
                HttpSeats.this.notifyAll();
            }
        }
    }

    /** @param mostBytes for large requests and responses that are on their way */
    HttpSeats(long mostBytes, LongSupplier nanoTime) {
        this.mostBytes = mostBytes;
        this.memory = new EvictingPool<>(mostBytes);
        this.nanoTime = nanoTime;
    }

    /** Waits until there is room for a new connection. If the server has been closed, its socket is closed too. */
    synchronized Seat take(Socket socket) throws InterruptedException {
        while (taken.size() >= MAX_CONNECTIONS && !isClosed) {
            makeRoom();
            wait(LOOK_AGAIN_MS);
        }
        var seat = new Seat(socket);
        seat.begin(Phase.TRANSFERRING);
        taken.add(seat);
        if (isClosed) {
            seat.disconnect();
        }
        return seat;
    }

    private void makeRoom() {
        var counts = new HashMap<String, Integer>();
        for (var seat : taken) {
            if (seat.socket.isClosed() && seat.phase != Phase.COMPUTING) {
                // Its thread is about to leave.
                return;
            }
            counts.merge(seat.address, 1, Integer::sum);
        }
        long now = nanoTime.getAsLong();
        taken.stream()
                .filter(seat -> seat.phase != Phase.COMPUTING)
                .max(Comparator.<Seat>comparingInt(seat -> counts.get(seat.address))
                        .thenComparing(seat -> seat.phase == Phase.IDLE)
                        .thenComparingLong(seat -> now - seat.sinceNanos))
                .ifPresent(seat -> evict(seat, now));
    }

    private void evict(Seat seat, long now) {
        if (seat.phase != Phase.IDLE) {
            boolean floods = seat.address.equals(floodingAddress) && now - floodSeenNanos < WITHOUT_GRACE_NANOS;
            if (!floods && now - seat.sinceNanos < GRACE_NANOS) {
                return;
            }
            floodingAddress = seat.address;
            floodSeenNanos = now;
        }
        seat.disconnect();
    }

    /** Closes the connections whose time is over. */
    synchronized void expire() {
        long now = nanoTime.getAsLong();
        for (var seat : taken) {
            if (seat.phase != Phase.COMPUTING
                    && now - seat.sinceNanos > (seat.phase == Phase.IDLE ? IDLE_NANOS : SLOW_NANOS)) {
                seat.disconnect();
            }
        }
    }

    synchronized int size() {
        return taken.size();
    }

    synchronized void close() {
        isClosed = true;
        taken.forEach(Seat::disconnect);
        notifyAll();
    }
}
