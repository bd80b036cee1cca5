package io.barnabas.broker.handler.data;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Executor;

import io.barnabas.protocol.wire.Chunk;
import io.barnabas.storage.runtime.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads that may wait for a disk, so that I/O threads never do. It brings the records into the page cache by
 * sending them to /dev/null, which copies nothing. Sending them to the client then does not wait for the disk. If the
 * records of one read were already in the page cache, the same is assumed for the next reads of that partition. Any
 * thread.
 */
final class ColdReads {
    private static final Logger LOG = LoggerFactory.getLogger(ColdReads.class);
    private static final Path NOWHERE = Path.of("/dev/null");
    /**
     * A faster read came from the page cache. Reading 1 MiB from there takes 25 to 60 µs, and some hundreds of µs from
     * a fast disk.
     */
    private static final long CACHED_NS = 100_000;

    private static final long CACHED_NS_PER_KIB = 100;

    private final Executor readers;
    private final Clock clock;
    private final FileChannel nowhere;

    ColdReads(Executor readers, Clock clock) {
        this.readers = readers;
        this.clock = clock;
        this.nowhere = open();
    }

    private static FileChannel open() {
        try {
            return FileChannel.open(NOWHERE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.debug("Records on disk are sent without reading them into the page cache first: {}", e.toString());
            return null;
        }
    }

    Executor threads() {
        return readers;
    }

    /** May wait for the disk. */
    void warm(List<FetchedPartition> fetched) {
        for (var one : fetched) {
            if (nowhere == null || one.sizeBytes() == 0 || one.isInMemory()) {
                continue;
            }
            long startedNs = clock.nanoTime();
            for (Chunk chunk : one.data().records().chunks()) {
                if (chunk instanceof Chunk.FileRange range) {
                    warm(range);
                }
            }
            long mostNs = CACHED_NS + CACHED_NS_PER_KIB * (one.sizeBytes() >> 10);
            one.partition().pageCache().note(clock.nanoTime() - startedNs <= mostNs);
        }
    }

    private void warm(Chunk.FileRange range) {
        try {
            long sent = 0;
            while (sent < range.sizeBytes()) {
                long step =
                        range.source().channel().transferTo(range.position() + sent, range.sizeBytes() - sent, nowhere);
                if (step <= 0) {
                    return;
                }
                sent += step;
            }
        } catch (IOException e) {
            // Sending the records to the client will fail in the same way, and that failure is reported.
            LOG.debug("Records could not be read into the page cache", e);
        }
    }
}
