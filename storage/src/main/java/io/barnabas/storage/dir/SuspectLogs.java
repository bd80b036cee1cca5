package io.barnabas.storage.dir;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

import io.barnabas.protocol.TopicPartition;

/** The logs of a directory that may be damaged, because a read has failed. They wait for a check. Thread-safe. */
public final class SuspectLogs {
    /** For a failure in no segment in particular. Only the names and sizes of the files are then checked. */
    public static final long NO_OFFSET = -1;

    /** Any further reader fails again, and can name its offset then. */
    private static final int MAX_OFFSETS = 16;

    private Map<TopicPartition, Set<Long>> waiting = new LinkedHashMap<>();
    private final Set<TopicPartition> awaited = ConcurrentHashMap.newKeySet();
    private volatile Runnable listener = () -> {};

    /**
     * Asks for a check of a log.
     *
     * @param offset one in the segment that should be read through
     */
    public void add(TopicPartition partition, long offset) {
        boolean isFirst;
        synchronized (this) {
            isFirst = waiting.isEmpty();
            var offsets = waiting.computeIfAbsent(partition, first -> new TreeSet<>());
            if (offset != NO_OFFSET && offsets.size() < MAX_OFFSETS) {
                offsets.add(offset);
            }
        }
        if (isFirst) {
            listener.run();
        }
    }

    /** Like {@link #add}, for a reader that tries again only when it is told to, also if the check finds nothing. */
    public void addAwaited(TopicPartition partition, long offset) {
        awaited.add(partition);
        add(partition, offset);
    }

    /** Whether such a reader waits. The caller must then tell it. */
    public boolean takeAwaited(TopicPartition partition) {
        return awaited.remove(partition);
    }

    /** Sets what runs when there is something to {@link #take}. It must not block. */
    public void whenAdded(Runnable next) {
        listener = next;
    }

    /** Returns the logs with their offsets, and forgets them. */
    public synchronized List<Map.Entry<TopicPartition, Set<Long>>> take() {
        var taken = List.copyOf(waiting.entrySet());
        waiting = new LinkedHashMap<>();
        return taken;
    }
}
