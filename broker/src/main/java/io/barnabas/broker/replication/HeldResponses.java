package io.barnabas.broker.replication;

import io.barnabas.broker.peer.Peers;

/**
 * Limits the memory of responses that wait for stalled writes while their fetchers continue. One such write keeps the
 * buffer of its whole response, and Raft's snapshots need the same memory. Any thread.
 */
final class HeldResponses {
    /** A small response keeps the whole buffer into which its socket was read. */
    private static final long MIN_BYTES = 64 << 10;

    /** How many responses of the largest size may be held. */
    private static final long MAX_RESPONSES = 4;

    private final int maxResponseBytes;
    private final Peers peers;
    private long heldBytes;

    HeldResponses(int maxResponseBytes, Peers peers) {
        this.maxResponseBytes = maxResponseBytes;
        this.peers = peers;
    }

    /** Returns false if there is no room. There is always room for one response, however large. */
    synchronized boolean tryHold(long sizeBytes) {
        long bytes = Math.max(MIN_BYTES, sizeBytes);
        long maxBytes = Math.min(MAX_RESPONSES * maxResponseBytes, peers.responseMemoryBytes() / 2);
        if (heldBytes > 0 && heldBytes + bytes > maxBytes) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    synchronized void release(long sizeBytes) {
        heldBytes -= Math.max(MIN_BYTES, sizeBytes);
    }
}
