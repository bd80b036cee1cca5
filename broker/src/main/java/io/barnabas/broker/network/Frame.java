package io.barnabas.broker.network;

import io.barnabas.broker.network.memory.FrameReservation;
import io.netty.buffer.ByteBuf;

/** The bytes of one request, and the memory that is reserved for them. */
public record Frame(ByteBuf bytes, FrameReservation memory) {
    public int sizeBytes() {
        return bytes.readableBytes();
    }

    /** Releases the bytes. Call it once, when nothing refers to them any more. */
    public void release() {
        bytes.release();
        memory.release();
    }
}
