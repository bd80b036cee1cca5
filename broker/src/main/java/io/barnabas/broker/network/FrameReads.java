package io.barnabas.broker.network;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.network.memory.MemoryPool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Chooses the buffer into which a connection's socket is read. If a frame has begun, that is the frame's own buffer,
 * which saves a copy. Otherwise it is a buffer whose size depends on earlier reads. Used on the connection's thread.
 */
public final class FrameReads implements RecvByteBufAllocator {
    /** Netty's default for sockets. It must be set here, because an allocator that is set explicitly gets 1. */
    private static final int READS_A_TURN = 16;

    /** The largest size that a thread keeps for itself, so all its connections use the same memory in turn. */
    private static final int ROOMY_BYTES = 32 << 10;

    private final RecvByteBufAllocator others;
    private final Supplier<ByteBuf> targets;
    private final BooleanSupplier readsLittle;
    private final boolean endsWithFrame;

    public FrameReads(FrameDecoder frames) {
        this(new AdaptiveRecvByteBufAllocator(), frames::target, frames::readsLittle, false);
    }

    private FrameReads(
            AdaptiveRecvByteBufAllocator sizes,
            Supplier<ByteBuf> targets,
            BooleanSupplier readsLittle,
            boolean endsWithFrame) {
        this.others = sizes.maxMessagesPerRead(READS_A_TURN);
        this.targets = targets;
        this.readsLittle = readsLittle;
        this.endsWithFrame = endsWithFrame;
    }

    /**
     * For a connection on which a large frame is rarely followed at once by another. A read that fills a frame's buffer
     * then ends the turn, because the next one would find nothing. If there is more, the next turn reads it.
     */
    public static FrameReads ofResponses(FrameDecoder frames) {
        return new FrameReads(roomy(), frames::target, frames::readsLittle, true);
    }

    /** For a connection with TLS, whose bytes must be decrypted before they go into a frame. */
    public static FrameReads ofCiphertext(BooleanSupplier readsLittle) {
        return new FrameReads(roomy(), () -> null, readsLittle, false);
    }

    /**
     * Sizes that do not shrink after small messages, because a full buffer costs another read. Not for requests without
     * TLS: each of the hundreds that a connection may have in progress keeps the buffer in which it arrived.
     */
    private static AdaptiveRecvByteBufAllocator roomy() {
        return new AdaptiveRecvByteBufAllocator(ROOMY_BYTES, ROOMY_BYTES, 2 * ROOMY_BYTES);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new IntoFrames((ExtendedHandle) others.newHandle());
    }

    private final class IntoFrames implements ExtendedHandle {
        private final ExtendedHandle others;
        /** Whether the current read may complete a frame, after which nothing more is read in this turn. */
        private boolean mayBeLast;

        IntoFrames(ExtendedHandle others) {
            this.others = others;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            var target = targets.get();
            mayBeLast = endsWithFrame && target != null && target.writableBytes() == target.maxWritableBytes();
            if (target != null) {
                return target.retain();
            }
            // A connection that must wait for memory keeps this buffer, and there may be thousands of them.
            return readsLittle.getAsBoolean()
                    ? allocator.ioBuffer(MemoryPool.UNCOUNTED_BYTES)
                    : others.allocate(allocator);
        }

        @Override
        public int guess() {
            return others.guess();
        }

        @Override
        public void reset(ChannelConfig config) {
            others.reset(config);
        }

        @Override
        public void incMessagesRead(int messages) {
            others.incMessagesRead(messages);
        }

        @Override
        public void lastBytesRead(int bytes) {
            others.lastBytesRead(bytes);
        }

        @Override
        public int lastBytesRead() {
            return others.lastBytesRead();
        }

        @Override
        public void attemptedBytesRead(int bytes) {
            others.attemptedBytesRead(bytes);
        }

        @Override
        public int attemptedBytesRead() {
            return others.attemptedBytesRead();
        }

        @Override
        public boolean continueReading() {
            return !mayBeLast && others.continueReading();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return !mayBeLast && others.continueReading(maybeMoreData);
        }

        @Override
        public void readComplete() {
            others.readComplete();
        }
    }
}
