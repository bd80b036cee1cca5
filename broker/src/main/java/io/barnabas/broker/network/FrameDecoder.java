package io.barnabas.broker.network;

import java.util.ArrayDeque;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

import io.barnabas.broker.network.admission.ClosingReports;
import io.barnabas.broker.network.memory.FrameReservation;
import io.barnabas.broker.network.memory.MemoryPool;
import io.barnabas.broker.network.memory.RequestMemory;
import io.barnabas.broker.request.Connection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;

/**
 * Splits the bytes of a connection into frames, which are requests of clients or responses of other nodes: a signed
 * 32-bit size, then that many bytes. If one read contains the whole frame, the frame is a slice of it. A longer frame
 * is gathered in its own buffer, and {@link FrameReads} reads the rest from the socket directly into it. Memory for the
 * whole frame is reserved when its beginning has arrived, or at once if the last frame was about as large. A client that
 * announces a large size but sends nothing therefore uses little memory.
 *
 * <p>While earlier requests are unanswered, or other connections use the memory, the bytes that were already read wait
 * here, and nothing more is read. The connection is closed if the size is negative or above a limit, or if its frame
 * hardly advances while others wait for the memory.
 *
 * <p>A client that has not logged in takes none of the shared memory. Its frame grows as the bytes arrive, and {@code PreAuthConnections} limits those.
 */
public final class FrameDecoder extends ChannelDuplexHandler {
    static final String MORE_MEMORY = "Raise -Xmx in KAFKA_HEAP_OPTS, or -XX:MaxDirectMemorySize where that is set,";

    static final long PROGRESS_CHECK_MS = 10_000;
    /** While others wait, a frame must advance fast enough to arrive within this many checks. */
    private static final int MAX_CHECKS = 30;

    private static final int BEGINNING_BYTES = 64 << 10;
    private static final int MAX_TRUSTED_BYTES = 2 << 20;

    private final int maxSizeBytes;
    private final BooleanSupplier takesMore;
    private final Closings closings;
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>(0);
    private RequestMemory memory;
    /** Null on a connection to another node. */
    private Connection client;
    /** The part of {@link #waiting} that {@code UnreadBuffers} counts. */
    private long unreadBytes;

    private ChannelHandlerContext context;
    private boolean resumePosted;
    private boolean decoding;
    private int prefixBytes;
    private int sizeBytes;
    /** The size of the frame that is being gathered; 0 if there is none. */
    private int frameBytes;
    /** Null until there is memory for it. */
    private ByteBuf gathered;

    private FrameReservation beginning = FrameReservation.NONE;
    /** The memory for the whole frame, which may not be granted yet; null if it was not asked for. */
    private FrameReservation whole;
    /** Size of the last frame that was gathered; the next one probably has a similar size. */
    private int sentBytes;

    private Future<?> progressCheck;
    /** How much of the frame had arrived at the last check; -1 if it had no memory then. */
    private int checkedBytes;

    private boolean disconnected;
    private boolean refused;

    private int maxBytesOfStranger;
    /** Gives the reason for a size above {@link #maxBytesOfStranger}; null unless the client has yet to log in. */
    private IntFunction<String> ofStranger;

    /** Receives the reason when a connection is closed because of an invalid frame. */
    public interface Closings extends ClosingReports {

        /** The reason for a size that is negative or above the limit. */
        String explainSize(int sizeBytes, int maxBytes);
    }

    /** @param takesMore whether the next handler accepts another frame now. If not, it calls {@link #resume} later */
    public FrameDecoder(int maxSizeBytes, RequestMemory memory, BooleanSupplier takesMore, Closings closings) {
        this.maxSizeBytes = maxSizeBytes;
        this.memory = memory;
        this.takesMore = takesMore;
        this.closings = closings;
    }

    /** Takes the memory for further frames from somewhere else. */
    void use(RequestMemory other) {
        countUnread(0);
        memory = other;
    }

    /** Names the client whose principal the memory is counted for. */
    void ownedBy(Connection connection) {
        client = connection;
    }

    /** Applies the rules for a client that has not logged in. */
    void ofStranger(int maxBytes, IntFunction<String> explainSize) {
        maxBytesOfStranger = maxBytes;
        ofStranger = explainSize;
    }

    /** Ends the rules of {@link #ofStranger}. Precondition: no frame has begun. */
    void ofKnownClient() {
        ofStranger = null;
    }

    /** Whether a frame that begins now may have to wait, or must not take much memory. */
    boolean isShortOfMemory() {
        return ofStranger != null || memory.isScarce();
    }

    /** Whether the next read must use a small buffer, because the connection may keep it for long. */
    boolean readsLittle() {
        return isShortOfMemory() || memory.unread().isFull();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message == gathered) {
            gathered.release();
            completeWhenFull();
        } else {
            waiting.add((ByteBuf) message);
            decode(takesMore);
        }
        if (!waiting.isEmpty()) {
            context.channel().config().setAutoRead(false);
        }
    }

    /**
     * The buffer into which the next bytes of the connection should be read; null if no frame has begun, if there is no
     * memory for it, or if the next handler accepts no frame now.
     */
    ByteBuf target() {
        if (gathered == null || refused || !waiting.isEmpty() || !takesMore.getAsBoolean()) {
            return null;
        }
        return hasRoom() ? gathered : null;
    }

    /**
     * Called on the connection's thread when the next handler accepts frames again. They are passed on in a later turn
     * of that thread.
     */
    void resume() {
        if (!waiting.isEmpty() && !resumePosted && !decoding) {
            resumePosted = true;
            context.executor().execute(() -> {
                resumePosted = false;
                try {
                    decode(takesMore);
                    if (waiting.isEmpty()) {
                        context.channel().config().setAutoRead(true);
                    }
                } catch (Throwable e) {
                    // Netty does the same for handler methods. Otherwise the exception would only be logged, and the
                    // connection would never be read again.
                    context.fireExceptionCaught(e);
                }
            });
        }
    }

    /** Whether this connection is among those that together have read more than they may keep. */
    boolean keepsTooMuch() {
        return unreadBytes > 0 && memory.unread().isFull();
    }

    boolean hasWaitingBytes() {
        return !waiting.isEmpty();
    }

    /** Closes the connection as if the client had done so: all complete frames are passed on at once. */
    void closeForClient() {
        var unused = context.close();
    }

    private void decode(BooleanSupplier mayContinue) {
        decoding = true;
        try {
            for (ByteBuf in = waiting.peek(); in != null; in = waiting.peek()) {
                if (refused || !in.isReadable()) {
                    waiting.poll().release();
                } else if (!mayContinue.getAsBoolean() || !advance(in)) {
                    break;
                }
            }
        } finally {
            decoding = false;
            countUnread(waiting.isEmpty() ? 0 : waitingCapacity());
        }
    }

    private long waitingCapacity() {
        long bytes = 0;
        for (var buffer : waiting) {
            bytes += buffer.capacity();
        }
        return bytes > MemoryPool.UNCOUNTED_BYTES ? bytes : 0;
    }

    private void countUnread(long bytes) {
        if (bytes != unreadBytes) {
            memory.unread().add(bytes - unreadBytes);
            unreadBytes = bytes;
        }
    }

    /** Returns false if the frame must wait for memory. */
    private boolean advance(ByteBuf in) {
        if (frameBytes == 0) {
            if (readSize(in)) {
                begin(in);
            }
        } else if (hasRoom()) {
            gathered.writeBytes(in, Math.min(gathered.writableBytes(), in.readableBytes()));
            completeWhenFull();
        } else {
            return false;
        }
        return true;
    }

    private boolean readSize(ByteBuf in) {
        while (prefixBytes < Integer.BYTES && in.isReadable()) {
            sizeBytes = sizeBytes << Byte.SIZE | in.readUnsignedByte();
            prefixBytes++;
        }
        return prefixBytes == Integer.BYTES;
    }

    private void begin(ByteBuf in) {
        int size = sizeBytes;
        prefixBytes = 0;
        sizeBytes = 0;
        if (ofStranger != null && (size < 0 || size > maxBytesOfStranger)) {
            refuse(ofStranger.apply(size));
        } else if (size < 0 || size > maxSizeBytes) {
            refuse(closings.explainSize(size, maxSizeBytes));
        } else if (in.readableBytes() >= size) {
            context.fireChannelRead(new Frame(in.readRetainedSlice(size), FrameReservation.NONE));
        } else if (size > memory.maxFrameBytes()) {
            refuse("its message has " + size + " bytes, but this node has memory for at most " + memory.maxFrameBytes()
                    + " in one message. " + MORE_MEMORY + " to three times the size of the message");
        } else {
            frameBytes = size;
            checkedBytes = -1;
        }
    }

    /** Makes room in the buffer for more bytes of the frame. Returns false if that must wait for memory. */
    private boolean hasRoom() {
        if (gathered != null && gathered.isWritable()) {
            return true;
        }
        if (ofStranger != null) {
            whole = FrameReservation.NONE;
            allocate((int)
                    Math.min(frameBytes, gathered == null ? MemoryPool.UNCOUNTED_BYTES : 2L * gathered.capacity()));
            return true;
        }
        if (gathered == null && whole == null && !isSizeTrusted()) {
            var first = memory.beginning(BEGINNING_BYTES);
            if (first != null) {
                beginning = first;
                allocate(BEGINNING_BYTES);
                return true;
            }
        }
        if (whole == null) {
            var principal = client == null ? "" : client.principal().text();
            whole = frameBytes <= MemoryPool.UNCOUNTED_BYTES
                    ? FrameReservation.NONE
                    : memory.whole(principal, frameBytes, this::granted);
        }
        // The rest of a frame that is complete when the client disconnects takes its memory already.
        if (!whole.isGranted() && !(disconnected && hasArrived())) {
            return false;
        }
        allocate(frameBytes);
        beginning.release();
        return true;
    }

    private boolean isSizeTrusted() {
        return frameBytes <= Math.max(BEGINNING_BYTES, Math.min(2L * sentBytes, MAX_TRUSTED_BYTES));
    }

    private boolean hasArrived() {
        long bytes = waiting.stream().mapToLong(ByteBuf::readableBytes).sum();
        return bytes + (gathered == null ? 0 : gathered.writerIndex()) >= frameBytes;
    }

    private void allocate(int capacityBytes) {
        if (gathered == null) {
            gathered = context.alloc().directBuffer(capacityBytes, frameBytes);
        } else {
            gathered.capacity(capacityBytes);
        }
        watchProgress();
    }

    private void watchProgress() {
        checkedBytes = -1;
        if (progressCheck == null
                && ofStranger == null
                && frameBytes > MemoryPool.UNCOUNTED_BYTES
                && !context.isRemoved()) {
            checkProgressLater();
        }
    }

    /** Any thread. */
    private void granted() {
        try {
            context.executor().execute(() -> {
                watchProgress();
                resume();
            });
        } catch (RejectedExecutionException e) {
            // The node is shutting down.
        }
    }

    private void checkProgressLater() {
        progressCheck = context.executor().schedule(this::checkProgress, PROGRESS_CHECK_MS, TimeUnit.MILLISECONDS);
    }

    private void checkProgress() {
        progressCheck = null;
        if (whole == null ? gathered == null : !whole.isGranted()) {
            return;
        }
        int arrivedBytes = gathered == null ? 0 : gathered.writerIndex();
        if (checkedBytes >= 0 && arrivedBytes - checkedBytes < frameBytes / MAX_CHECKS && memory.isScarce()) {
            refuse("only " + (arrivedBytes - checkedBytes) + " of the " + frameBytes
                    + " bytes of its message arrived in " + PROGRESS_CHECK_MS
                    + " ms, and other connections wait for the memory");
        } else {
            checkedBytes = arrivedBytes;
            checkProgressLater();
        }
    }

    private void completeWhenFull() {
        if (gathered.maxWritableBytes() == 0) {
            var frame = new Frame(gathered, whole);
            sentBytes = frameBytes;
            frameBytes = 0;
            gathered = null;
            whole = null;
            context.fireChannelRead(frame);
        }
    }

    private void refuse(String reason) {
        closings.closing(context.channel().remoteAddress(), reason);
        close(context, context.newPromise());
    }

    /** Drops all waiting bytes, because this broker closes the connection. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        refused = true;
        context.close(promise);
    }

    /**
     * Passes on the requests that the client sent before it disconnected: {@link ResponseSequencer} still executes the
     * appends among them.
     */
    @Override
    public void channelInactive(ChannelHandlerContext context) {
        disconnected = true;
        // What still waits afterwards is counted by LeftoverRequests.
        countUnread(0);
        decode(() -> true);
        context.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        countUnread(0);
        if (gathered != null) {
            gathered.release();
            gathered = null;
        }
        beginning.release();
        if (whole != null) {
            whole.release();
        }
        if (progressCheck != null) {
            progressCheck.cancel(false);
        }
    }
}
