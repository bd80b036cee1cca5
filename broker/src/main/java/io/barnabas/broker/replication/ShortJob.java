package io.barnabas.broker.replication;

import io.barnabas.broker.job.IoJob;

/** Takes its turn behind the other jobs of an I/O thread. It never waits for a disk, so any thread may run it. */
record ShortJob(Runnable task) implements IoJob {
    @Override
    public long expectedNanos() {
        return 0;
    }

    @Override
    public void run() {
        task.run();
    }

    @Override
    public void runElsewhere() {
        task.run();
    }

    @Override
    public Runnable stalls() {
        return () -> {};
    }
}
