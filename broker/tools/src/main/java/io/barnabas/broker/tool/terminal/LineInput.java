package io.barnabas.broker.tool.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

import io.barnabas.broker.client.ClientPlatform;

/**
 * Cuts a stream into lines that end with LF, CR or CRLF, and keeps their bytes as they are. A thread of its own reads
 * the stream, so that the program can go on retrying while no input arrives.
 */
final class LineInput implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int CHUNKS_AHEAD = 4;
    private static final int MAX_LINE_BYTES = 1 << 30;
    private static final byte[] END = {};

    private final BlockingQueue<byte[]> chunks = new ArrayBlockingQueue<>(CHUNKS_AHEAD);
    private final ClientPlatform platform;
    private final Thread reader;
    private final List<byte[]> pieces = new ArrayList<>();
    private volatile Throwable failure;
    private byte[] chunk = {};
    private int position;
    private int piecesBytes;
    private boolean followsCarriageReturn;
    private boolean hasEnded;
    private byte[] line;

    LineInput(InputStream in, ClientPlatform platform) {
        this.platform = platform;
        reader = new Thread(() -> read(in), "input");
        reader.setDaemon(true);
        reader.start();
    }

    private void read(InputStream in) {
        try {
            try {
                byte[] buffer = new byte[CHUNK_BYTES];
                for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                    chunks.put(Arrays.copyOf(buffer, count));
                }
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                failure = e;
            }
            chunks.put(END);
        } catch (InterruptedException e) {
            // The program wants no more lines.
        }
    }

    /** Returns whether a whole line or the end has arrived. It gives up when no byte comes for {@code maxWaitMs}. */
    boolean await(int maxWaitMs) throws IOException {
        while (line == null && !hasEnded) {
            if (position < chunk.length) {
                scan();
            } else if (!takeChunk(maxWaitMs)) {
                return false;
            }
        }
        return true;
    }

    /** The line that {@link #await} has announced; null at the end. */
    byte[] take() {
        byte[] taken = line;
        line = null;
        return taken;
    }

    private boolean takeChunk(int maxWaitMs) throws IOException {
        byte[] next;
        try {
            next = platform.receive(chunks, maxWaitMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The program was interrupted.");
        }
        if (next == null) {
            return false;
        }
        chunk = next;
        position = 0;
        hasEnded = next.length == 0;
        if (hasEnded && failure instanceof OutOfMemoryError error) {
            throw error;
        } else if (hasEnded && failure != null) {
            throw new IOException("The input cannot be read: " + failure.getMessage(), failure);
        } else if (hasEnded && piecesBytes > 0) {
            line = join();
        }
        return true;
    }

    private void scan() throws IOException {
        if (followsCarriageReturn && chunk[position] == '\n') {
            position++;
        }
        int end = position;
        while (end < chunk.length && chunk[end] != '\n' && chunk[end] != '\r') {
            end++;
        }
        pieces.add(Arrays.copyOfRange(chunk, position, end));
        piecesBytes += end - position;
        if (piecesBytes > MAX_LINE_BYTES) {
            pieces.clear();
            throw new IOException("A line has more than " + MAX_LINE_BYTES + " bytes.");
        }
        followsCarriageReturn = end < chunk.length && chunk[end] == '\r';
        if (end < chunk.length) {
            line = join();
        }
        position = end + 1;
    }

    private byte[] join() {
        byte[] whole = pieces.get(0);
        if (pieces.size() > 1) {
            whole = new byte[piecesBytes];
            int filled = 0;
            for (byte[] piece : pieces) {
                System.arraycopy(piece, 0, whole, filled, piece.length);
                filled += piece.length;
            }
        }
        pieces.clear();
        piecesBytes = 0;
        return whole;
    }

    @Override
    public void close() {
        reader.interrupt();
        pieces.clear();
    }
}
