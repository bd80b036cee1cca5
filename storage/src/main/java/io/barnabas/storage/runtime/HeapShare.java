package io.barnabas.storage.runtime;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The parts of the heap that clients can fill. All of them may be full at the same time. The metadata, with the replicas
 * of a broker, has {@value #METADATA_PERCENT} %, and the rest is for the collector and for short-lived buffers.
 *
 * <p>An operator may give the metadata more. The shares of stored state then shrink, so their owners ask for the size at
 * each check. Like the heap, the shares belong to the process. Any thread.
 */
public enum HeapShare {
    /** Groups without their members: committed offsets, topologies and the lists of share partitions. */
    GROUPS(21, true),
    /** The members of groups, and offsets in open transactions. */
    GROUP_MEMBERS(8, true),
    TRANSACTIONAL_IDS(3, true),
    /** The partitions of open transactions. */
    OPEN_TRANSACTIONS(2, true),
    /** The producer state of all partitions. */
    PRODUCERS(6, true),
    /** The keys of the share coordinator. */
    SHARE_PARTITIONS(2, true),
    /** The ranges of offsets in the state of share partitions. */
    SHARE_RANGES(1, true),
    /** Parsed requests and their responses. */
    REQUESTS(9, false),
    /** Fetch sessions and share sessions. */
    SESSIONS(4, false),
    CONNECTIONS(2, false);

    public static final int METADATA_PERCENT = 24;

    private static final int STORED_PERCENT = 43;
    /** What a node needs without any client. */
    private static final long BASE_BYTES = 16 << 20;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();
    private static final AtomicLong METADATA_BYTES = new AtomicLong();

    private final int percent;
    private final boolean isStored;

    HeapShare(int percent, boolean isStored) {
        this.percent = percent;
        this.isStored = isStored;
    }

    /** The present size of this share. */
    public long bytes() {
        return bytes(HEAP_BYTES, METADATA_BYTES.get());
    }

    /** The size of this share in such a heap, of which the metadata takes so much. */
    public long bytes(long heapBytes, long metadataBytes) {
        long onePercent = Math.max(BASE_BYTES, heapBytes - BASE_BYTES) / 100;
        long excess = metadataBytes - METADATA_PERCENT * onePercent;
        long full = percent * onePercent;
        return isStored && excess > 0 ? Math.max(full / 4, full - excess / STORED_PERCENT * percent) : full;
    }

    /** Counts a change of what the metadata and the replicas of a node take. */
    public static void addMetadata(long bytes) {
        METADATA_BYTES.addAndGet(bytes);
    }
}
