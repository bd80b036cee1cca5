package io.barnabas.broker.job;

/** Decides where a job runs. */
@FunctionalInterface
public interface Jobs {
    /** Calls {@link Job#run} later on this thread, or {@link Job#runElsewhere} on any. Any thread; never blocks. */
    void execute(Job job);
}
