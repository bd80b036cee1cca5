package io.barnabas.storage.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

import io.barnabas.storage.damage.WholeBatches;

/** Reads zeros in place of the sectors that a disk cannot read, so that they count as damage. For one thread. */
final class SectorReads implements WholeBatches.Reads {
    private static final int SECTOR_BYTES = 4096;
    /** A disk with more bad sectors in one file has failed. Each of them may cost it seconds. */
    private static final int MAX_BAD_SECTORS = 256;

    private final WholeBatches.Reads file;
    private final Predicate<IOException> blamesFile;
    private final Set<Long> bad = new HashSet<>();

    // The bytes of the last read that has failed.
    private long suspectStart;
    private long suspectEnd;

    SectorReads(WholeBatches.Reads file, Predicate<IOException> blamesFile) {
        this.file = file;
        this.blamesFile = blamesFile;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int start = target.position();
        if (position >= suspectEnd || position + target.remaining() <= suspectStart) {
            try {
                return file.read(target, position);
            } catch (IOException e) {
                // The sectors are now read one by one, and each bad one only once.
                target.position(start);
                suspectStart = position;
                suspectEnd = position + target.remaining();
            }
        }
        var part = target.slice(start, Math.min(target.remaining(), SECTOR_BYTES - (int) (position % SECTOR_BYTES)));
        int bytes = bad.contains(position / SECTOR_BYTES)
                ? part.put(new byte[part.remaining()]).position()
                : readSector(part, position);
        target.position(start + Math.max(0, bytes));
        return bytes;
    }

    private int readSector(ByteBuffer part, long position) throws IOException {
        try {
            return file.read(part, position);
        } catch (IOException e) {
            noteBad(position / SECTOR_BYTES, e);
            return part.clear().put(new byte[part.capacity()]).position();
        }
    }

    private void noteBad(long sector, IOException failure) throws IOException {
        if (bad.size() == MAX_BAD_SECTORS || !blamesFile.test(failure)) {
            throw failure;
        }
        bad.add(sector);
    }
}
