package io.barnabas.broker.network;

import io.netty.util.concurrent.FastThreadLocalThread;

/** A thread {@code io-n}, which knows its own event loop. */
final class IoThread extends FastThreadLocalThread {
    private IoLoop loop;

    IoThread(Runnable target, String name) {
        super(target, name);
        setDaemon(true);
    }

    /** Called on this thread, before it runs any task. */
    void loop(IoLoop loop) {
        this.loop = loop;
    }

    IoLoop loop() {
        return loop;
    }
}
