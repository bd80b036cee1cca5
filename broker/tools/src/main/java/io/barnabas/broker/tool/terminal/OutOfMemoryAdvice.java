package io.barnabas.broker.tool.terminal;

import java.io.IOException;

/** Explains an {@link OutOfMemoryError}, which a large record causes in a small heap. */
public final class OutOfMemoryAdvice {
    private OutOfMemoryAdvice() {}

    public static IOException exhausted(OutOfMemoryError cause) {
        long mebibytes = Runtime.getRuntime().maxMemory() >> 20;
        return new IOException(
                "A record does not fit into the heap of " + mebibytes + " MiB. Allow more, for example with"
                        + " KAFKA_HEAP_OPTS=-Xmx" + Math.max(1, mebibytes >> 8) + "g.",
                cause);
    }
}
