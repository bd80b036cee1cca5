package io.barnabas.compat.age;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.barnabas.storage.testing.Wait;

/** Runs the activities, and lets the days pass. On a busy machine the days get longer, and none has less work. */
final class DailyLoad implements AutoCloseable {
    /** An activity may be so many days behind before the calendar waits for it. A restart takes some. */
    private static final int SLACK_DAYS = 18;

    private final Timescale time;
    private final Findings findings;
    private final List<Thread> threads = new ArrayList<>();
    /** The day that each activity works on or waits for. */
    private final Map<String, Integer> reached = new ConcurrentHashMap<>();

    private int today = -1;
    private boolean isOver;
    private long tomorrowNanos = System.nanoTime();

    DailyLoad(Timescale time, Findings findings) {
        this.time = time;
        this.findings = findings;
    }

    void add(String name, Activity activity) {
        reached.put(name, 0);
        var thread = new Thread(() -> run(name, activity), name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void run(String name, Activity activity) {
        try {
            for (int day = 0; awaitBeginOf(day); day++) {
                live(name, activity, day);
                reached.put(name, day + 1);
            }
        } catch (InterruptedException e) {
            findings.add(name, "was interrupted");
        } finally {
            reached.remove(name);
            activity.end();
        }
    }

    /** The activity goes on after a failure, so that the other figures keep their meaning. */
    private void live(String name, Activity activity, int day) {
        try {
            activity.live(day);
        } catch (Exception | AssertionError e) {
            findings.failed(name, day, e);
        }
    }

    private synchronized boolean awaitBeginOf(int day) throws InterruptedException {
        while (today < day && !isOver) {
            wait();
        }
        return !isOver;
    }

    /** Waits for the end of this day, and begins the next. */
    void beginDay(int day) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(tomorrowNanos - System.nanoTime());
        for (var name : reached.keySet()) {
            Wait.until(
                    name + " goes on",
                    AgingCluster.PATIENCE.multipliedBy(2),
                    () -> reached.getOrDefault(name, day) >= day - SLACK_DAYS);
        }
        tomorrowNanos = System.nanoTime() + time.day().toNanos();
        synchronized (this) {
            today = day;
            notifyAll();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isOver = true;
            notifyAll();
        }
        Wait.until(
                "the clients end", AgingCluster.PATIENCE, () -> threads.stream().noneMatch(Thread::isAlive));
    }
}
