package io.barnabas.storage.producer;

import java.io.IOException;
import java.nio.file.Path;

import io.barnabas.storage.file.Disk;
import io.barnabas.storage.file.OwnFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code barnabas-tiered} of a log whose earlier records are in the object store. If it exists, recovery keeps
 * the leader epochs before the local start, and the producer snapshot at it. It has the batches from before the local
 * start that producers may repeat. A compacted log has this file only while it is being downloaded.
 */
public record TieredFile(Disk disk, Path directory) {
    public static final String NAME = OwnFile.TIERED.fileName();

    private static final Logger LOG = LoggerFactory.getLogger(TieredFile.class);

    void write(byte[] producers) throws IOException {
        disk.replace(directory.resolve(NAME), producers);
    }

    void copyTo(Path otherDirectory) throws IOException {
        new TieredFile(disk, otherDirectory).write(read());
    }

    void delete() throws IOException {
        disk.delete(directory.resolve(NAME));
    }

    private byte[] read() throws IOException {
        var file = directory.resolve(NAME);
        return disk.exists(file) ? disk.readAll(file) : new byte[0];
    }

    void addTo(EarlierBatches earlier) throws IOException {
        var bytes = read();
        try {
            for (var producer : ProducersCodec.decode(bytes)) {
                var batches = producer.batches();
                for (int i = batches.size() - 1; i >= 0; i--) {
                    var batch = batches.get(i);
                    earlier.add(new EarlierBatches.Batch(
                            producer.producerId(),
                            producer.epoch(),
                            batch.lastSequence(),
                            batch.lastOffset(),
                            batch.offsetDelta(),
                            batch.timestampMs()));
                }
            }
        } catch (IOException e) {
            LOG.warn("Ignoring the content of {}: {}", directory.resolve(NAME), e.getMessage());
        }
    }
}
