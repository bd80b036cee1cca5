package io.barnabas.broker.controlplane.publisher;

import java.util.List;
import java.util.function.Consumer;

import io.barnabas.metadata.controller.MetadataListener;
import io.barnabas.metadata.image.MetadataChange;

/**
 * Passes each change of the metadata to the parts of a broker, in the order in which they must receive it. After it is
 * closed, they receive no changes, although the node may still apply metadata.
 */
public final class MetadataPublisher implements MetadataListener, AutoCloseable {
    private final List<Consumer<MetadataChange>> parts;
    private boolean closed;

    public MetadataPublisher(List<Consumer<MetadataChange>> parts) {
        this.parts = List.copyOf(parts);
    }

    /** Called on the thread that applies metadata. */
    @Override
    public synchronized void onChange(MetadataChange change) {
        if (!closed) {
            parts.forEach(part -> part.accept(change));
        }
    }

    /** Waits until no part is being called. Afterwards none will be. */
    @Override
    public synchronized void close() {
        closed = true;
    }
}
