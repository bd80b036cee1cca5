package io.barnabas.broker.quota;

import java.net.InetAddress;
import java.util.List;

/** Resolves host names, and has a thread that may wait for that. Any thread. */
interface NameService {
    /** All addresses of a name; none if it does not resolve. May block. */
    List<InetAddress> lookUp(String name);

    /** Runs tasks one at a time, on a thread that nothing else waits for. */
    void schedule(long delayMs, Runnable task);

    /** Drops the tasks that wait, and those that come later. */
    void stop();
}
