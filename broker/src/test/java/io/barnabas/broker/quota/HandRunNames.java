package io.barnabas.broker.quota;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.netty.util.NetUtil;

/** A name service whose names a test sets, and whose tasks it runs. */
public final class HandRunNames implements NameService {
    /** The address of each name that resolves. */
    public final Map<String, String> addresses = new HashMap<>();

    private final List<Runnable> tasks = new ArrayList<>();
    private int lookups;

    @Override
    public List<InetAddress> lookUp(String name) {
        lookups++;
        var address = addresses.get(name);
        return address == null ? List.of() : List.of(NetUtil.createInetAddressFromIpAddressString(address));
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        tasks.add(task);
    }

    @Override
    public void stop() {
        tasks.clear();
    }

    /** Runs the tasks that wait, whatever their delay. */
    public void runTasks() {
        var due = List.copyOf(tasks);
        tasks.clear();
        due.forEach(Runnable::run);
    }

    public int waitingTasks() {
        return tasks.size();
    }

    public int lookups() {
        return lookups;
    }
}
