package io.barnabas.broker.controlplane.publisher;

import io.barnabas.metadata.controller.MetadataListener;
import io.barnabas.metadata.controller.limits.PartitionHeap;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.storage.runtime.HeapShare;

/** Tells {@link HeapShare} what the metadata and the replicas of this broker take, until the broker stops. Any thread. */
public final class MetadataHeapUse implements MetadataListener, AutoCloseable {
    private final int brokerId;
    private long bytes;
    private boolean isClosed;

    public MetadataHeapUse(int brokerId) {
        this.brokerId = brokerId;
    }

    @Override
    public synchronized void onChange(MetadataChange change) {
        if (!isClosed) {
            count(PartitionHeap.bytesOf(change.after(), brokerId));
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        count(0);
    }

    private void count(long nextBytes) {
        HeapShare.addMetadata(nextBytes - bytes);
        bytes = nextBytes;
    }
}
