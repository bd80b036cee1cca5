package io.barnabas.metadata;

import java.util.Iterator;

import io.barnabas.metadata.controller.CommittedMetadata;
import io.barnabas.metadata.controller.SnapshotCodec;
import io.barnabas.metadata.quorum.QuorumListener;

/** Applies what the quorum commits to the node's metadata. Called on the quorum's apply thread. */
abstract class CommitListener implements QuorumListener {
    private final CommittedMetadata committed;

    CommitListener(CommittedMetadata committed) {
        this.committed = committed;
    }

    @Override
    public final void onCommitted(long index, long term, byte[] recordBatch) {
        committed.apply(index, recordBatch);
    }

    @Override
    public final long knownIndex() {
        return committed.image().index();
    }

    @Override
    public final Iterator<byte[]> saveSnapshot() {
        return SnapshotCodec.encode(committed.image());
    }

    @Override
    public final void loadSnapshot(Iterator<byte[]> pieces) {
        committed.replace(SnapshotCodec.decode(pieces));
    }
}
