package io.barnabas.broker.job;

/** Decides where a job runs. */
@FunctionalInterface
public interface IoJobExecutor {
    /** Calls {@link IoJob#run} later on this thread, or {@link IoJob#runElsewhere} on any. Any thread; never blocks. */
    void execute(IoJob job);
}
