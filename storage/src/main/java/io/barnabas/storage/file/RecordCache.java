package io.barnabas.storage.file;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Copies of the bytes that were last appended to the files of a node (decisions/0015). Each page of a file has one
 * place here, and takes it from whatever was there. Bytes are copied in and out under the lock of that place, so no
 * reader keeps memory of the cache or sees it change. Thread-safe.
 */
final class RecordCache {
    static final int SIZE_BYTES = 2 << 20;

    /** Appends are kept up to this distance from the furthest read. For more bytes, a system call hardly counts. */
    static final int AHEAD_BYTES = 64 << 10;

    private static final int PAGE_BYTES = 2 << 10;
    private static final int PAGES = SIZE_BYTES / PAGE_BYTES;
    /** Its multiples lie far apart among 1,024 pages, however many files there are. */
    private static final int PAGES_BETWEEN_FILES = 275;

    private final CachedPage[] pages = new CachedPage[PAGES];
    private final AtomicInteger nextFirstPage = new AtomicInteger();

    RecordCache() {
        Arrays.setAll(pages, index -> new CachedPage());
    }

    CachedFile newFile() {
        return new CachedFile(nextFirstPage.getAndAdd(PAGES_BETWEEN_FILES));
    }

    /** The key to the bytes of a file while it only grows. To forget them, drop this object. */
    final class CachedFile {
        private final int firstPage;
        /** Readers may overwrite each other's value, which at worst costs a read of the file. */
        private volatile long wantedEnd;

        private CachedFile(int firstPage) {
            this.firstPage = firstPage;
        }

        /** Keeps what remains of the first buffers, if a reader is near. Does not move their positions. */
        void append(long position, ByteBuffer[] buffers, int count) {
            long at = position;
            for (int i = 0; i < count && at + buffers[i].remaining() <= wantedEnd; i++) {
                for (int from = buffers[i].position(); from < buffers[i].limit(); ) {
                    int bytes = pageAt(at).put(this, at, buffers[i], from);
                    from += bytes;
                    at += bytes;
                }
            }
        }

        /** Fills the target up to the first byte that is missing here, and returns the number of bytes. */
        int read(ByteBuffer target, long position) {
            long end = position + target.remaining();
            if (end + AHEAD_BYTES > wantedEnd) {
                wantedEnd = end + AHEAD_BYTES;
            }
            long at = position;
            while (at < end) {
                int bytes = pageAt(at).get(this, at, target);
                if (bytes == 0) {
                    break;
                }
                at += bytes;
            }
            return (int) (at - position);
        }

        private CachedPage pageAt(long position) {
            return pages[Math.floorMod(firstPage + position / PAGE_BYTES, PAGES)];
        }
    }

    /** The bytes between two positions in one page of a file. Both methods return how many bytes they copied. */
    private static final class CachedPage {
        /** Null until it is needed, so that a node without readers saves the memory. */
        private byte[] content;

        private CachedFile file;
        private long start;
        private long end;

        synchronized int put(CachedFile of, long position, ByteBuffer source, int from) {
            if (content == null) {
                content = new byte[PAGE_BYTES];
            }
            int inPage = (int) (position % PAGE_BYTES);
            int bytes = Math.min(source.limit() - from, PAGE_BYTES - inPage);
            source.get(from, content, inPage, bytes);
            if (file != of || end != position) {
                file = of;
                start = position;
            }
            end = position + bytes;
            return bytes;
        }

        synchronized int get(CachedFile of, long position, ByteBuffer target) {
            if (file != of || position < start || position >= end) {
                return 0;
            }
            int bytes = (int) Math.min(target.remaining(), end - position);
            target.put(content, (int) (position % PAGE_BYTES), bytes);
            return bytes;
        }
    }
}
