package io.barnabas.broker.network;

import java.util.function.Predicate;

import io.barnabas.broker.network.memory.FrameReservation;
import io.barnabas.broker.network.memory.UnreadBuffers;
import io.barnabas.broker.request.Connection;
import io.netty.buffer.ByteBuf;

/**
 * The requests of a closed connection that wait behind an append, which waits for an authorizer plugin. A producer with
 * acks=0 may leave thousands behind, and they take far less memory as bytes than parsed. They outlive the channel's
 * pipeline. Used on the connection's thread.
 */
final class LeftoverRequests {
    private final Connection connection;
    private final UnreadBuffers memory;
    private final Predicate<Frame> handler;

    /** Each frame follows its size; null if there are none. */
    private ByteBuf frames;

    private int countedBytes;
    private boolean isPassing;
    private boolean hasGap;

    /** @param handler takes a frame over, and returns false if no later one may follow it */
    LeftoverRequests(Connection connection, UnreadBuffers memory, Predicate<Frame> handler) {
        this.connection = connection;
        this.memory = memory;
        this.handler = handler;
    }

    void add(Frame frame) {
        if ((frames == null && !connection.awaitsAuthorizer()) || !memory.hasRoomFor(frame.sizeBytes())) {
            passWaiting(true);
            pass(frame);
            return;
        }
        try {
            if (frames == null) {
                frames = frame.bytes().alloc().directBuffer();
            }
            frames.ensureWritable(Integer.BYTES + frame.sizeBytes());
            frames.writeInt(frame.sizeBytes()).writeBytes(frame.bytes());
            count(frames.capacity());
        } finally {
            frame.release();
        }
    }

    /** Passes requests on until one waits for the authorizer. */
    void resume() {
        passWaiting(false);
    }

    private void passWaiting(boolean isAtOnce) {
        if (frames == null || isPassing) {
            return;
        }
        isPassing = true;
        try {
            while (frames.isReadable() && (isAtOnce || !connection.awaitsAuthorizer())) {
                pass(new Frame(frames.readBytes(frames.readInt()), FrameReservation.NONE));
            }
        } finally {
            isPassing = false;
            if (!frames.isReadable()) {
                frames.release();
                frames = null;
                count(0);
            }
        }
    }

    private void pass(Frame frame) {
        if (hasGap) {
            frame.release();
        } else {
            hasGap = !handler.test(frame);
        }
    }

    private void count(int bytes) {
        memory.add(bytes - countedBytes);
        countedBytes = bytes;
    }
}
