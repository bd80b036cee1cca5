package io.barnabas.broker.network;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.barnabas.broker.network.socket.TlsWrites;
import io.barnabas.broker.pool.EvictingPool;
import io.barnabas.broker.request.Connection;
import io.netty.channel.Channel;

/**
 * Limits the memory of responses that clients have not read, over all connections of a kind. Records that are sent directly from
 * files do not count. Above the limit, connections of the principal that holds most are closed, first those that have
 * not read for longest. Any thread.
 */
final class UnsentResponses {
    private final LongSupplier mostBytes;
    private final ClosingLog closings;
    private final LongSupplier nanoTime;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<Account> behind = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean shedding = new AtomicBoolean();

    UnsentResponses(LongSupplier mostBytes, ClosingLog closings, LongSupplier nanoTime) {
        this.mostBytes = mostBytes;
        this.closings = closings;
        this.nanoTime = nanoTime;
    }

    long mostBytes() {
        return mostBytes.getAsLong();
    }

    Account of(Channel channel, Connection connection) {
        return new Account(channel, connection);
    }

    /** Closes connections if their responses take more than the limit, which may have become smaller. */
    void enforce() {
        if (bytes.get() <= mostBytes() || !shedding.compareAndSet(false, true)) {
            return;
        }
        try {
            long excess = bytes.get() - mostBytes() * 3 / 4;
            var holders = new EvictingPool<Account>(Long.MAX_VALUE);
            behind.stream()
                    .sorted(Comparator.comparingLong(account -> account.sinceNs))
                    .forEachOrdered(account ->
                            holders.take(account.connection.principal().text(), account, account.heldBytes));
            while (excess > 0 && holders.used() > 0) {
                var account = holders.evict();
                excess -= account.heldBytes;
                account.recountOrClose();
            }
        } finally {
            shedding.set(false);
        }
    }

    /** The memory that the responses of one connection hold. Only the connection's thread changes it. */
    final class Account {
        private final Channel channel;
        private final Connection connection;
        /** Bytes that were queued since the queue was last empty. */
        private long queuedBytes;

        private volatile long heldBytes;
        private volatile long sinceNs;

        private Account(Channel channel, Connection connection) {
            this.connection = connection;
            this.channel = channel;
        }

        void queued(int bytes) {
            queuedBytes += bytes;
        }

        /** Called after a flush, which may have sent only a part of the queue. */
        void flushed() {
            long pendingBytes = pendingBytes();
            if (pendingBytes == 0) {
                queuedBytes = 0;
            }
            // Under TLS, a piece of the records waits in memory, too.
            boolean encrypts = pendingBytes > queuedBytes && TlsWrites.isOf(channel);
            hold(encrypts ? pendingBytes : Math.min(queuedBytes, pendingBytes));
            enforce();
        }

        void closed() {
            hold(0);
        }

        private long pendingBytes() {
            var queue = channel.unsafe().outboundBuffer();
            return queue == null ? 0 : queue.totalPendingWriteBytes();
        }

        private void hold(long nextBytes) {
            long beforeBytes = heldBytes;
            if (nextBytes == beforeBytes) {
                return;
            }
            if (beforeBytes == 0) {
                sinceNs = nanoTime.getAsLong();
                behind.add(this);
            } else if (nextBytes == 0) {
                behind.remove(this);
            }
            heldBytes = nextBytes;
            bytes.addAndGet(nextBytes - beforeBytes);
        }

        /**
         * Closes the connection, unless its queue is empty: the client may have read its responses since they were last
         * counted.
         */
        private void recountOrClose() {
            if (channel.eventLoop().isShuttingDown()) {
                return;
            }
            channel.eventLoop().execute(() -> {
                if (pendingBytes() == 0) {
                    flushed();
                } else if (heldBytes > 0) {
                    closings.closing(
                            channel.remoteAddress(),
                            "it does not read its responses, and unread responses have reached their limit of about "
                                    + mostBytes() + " bytes. " + FrameDecoder.MORE_MEMORY + " if this happens often");
                    channel.close();
                    closed();
                }
            });
        }
    }
}
