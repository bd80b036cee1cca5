package io.barnabas.broker.network.loop;

import io.netty.util.concurrent.FastThreadLocalThread;

/** A thread {@code io-n}, which knows its own event loop. */
public final class IoThread extends FastThreadLocalThread {
    private IoLoop loop;

    public IoThread(Runnable target, String name) {
        super(target, name);
        setDaemon(true);
    }

    /** Called on this thread, before it runs any task. */
    public void loop(IoLoop loop) {
        this.loop = loop;
    }

    public IoLoop loop() {
        return loop;
    }
}
