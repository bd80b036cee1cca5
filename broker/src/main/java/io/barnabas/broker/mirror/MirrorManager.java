package io.barnabas.broker.mirror;

import java.util.concurrent.atomic.AtomicLong;

import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MirrorImage;
import io.barnabas.protocol.message.DescribeMirrorResponse;

/**
 * Copies from another cluster while the metadata has a mirror, and describes it. Without a mirror, there is no
 * connection, no timer, and no other object of this package. Any thread.
 */
public final class MirrorManager implements AutoCloseable {
    private final MirrorContext context;
    private final AtomicLong copiedBytes = new AtomicLong();
    /** Null while there is no mirror. */
    private volatile SourceCopier copier;

    private boolean closed;

    public MirrorManager(MirrorContext context) {
        this.context = context;
    }

    /** Receives every change of the metadata, after the cluster of the context. */
    public void apply(MetadataChange change) {
        boolean hasMirror = change.after().mirror().source().isPresent();
        if (!hasMirror && change.before().mirror().source().isEmpty()) {
            return;
        }
        if (copier == null
                || MirrorImage.isChangedBy(change)
                || !change.topics().isEmpty()
                || !change.deletedTopics().isEmpty()) {
            context.cluster().applied(change.after().index()).thenRun(this::follow);
        }
    }

    private void follow() {
        SourceCopier ended = null;
        SourceCopier current;
        boolean isNew = false;
        synchronized (this) {
            if (closed) {
                return;
            }
            var source = context.cluster().image().mirror().source().orElse(null);
            if (copier != null && (source == null || !copier.serves(source))) {
                ended = copier;
                copier = null;
            }
            if (copier == null && source != null) {
                copier = new SourceCopier(context, source, copiedBytes);
                isNew = true;
            }
            current = copier;
        }
        if (ended != null) {
            ended.close();
        }
        if (isNew) {
            current.start();
        } else if (current != null) {
            current.reviewSoon();
        }
    }

    /** The mirror as this broker sees it now. It never waits. */
    public DescribeMirrorResponse describe(boolean notes) {
        var image = context.cluster().image();
        var mirror = image.mirror();
        var response = new DescribeMirrorResponse()
                .revision(mirror.revision())
                .firstProducerId(mirror.firstProducerId())
                .copiedBytes(copiedBytes.get());
        var source = mirror.source().orElse(null);
        if (source != null) {
            var known = copier;
            var current = known != null && known.serves(source) ? known : null;
            new MirrorDescription(
                            image,
                            context.partitions(),
                            current,
                            context.clock().nowMs())
                    .fill(response, source, notes);
        }
        return response;
    }

    /** Closes the connections to the source. */
    @Override
    public void close() {
        SourceCopier last;
        synchronized (this) {
            closed = true;
            last = copier;
            copier = null;
        }
        if (last != null) {
            last.close();
        }
    }
}
