package io.barnabas.broker.testing;

import java.util.concurrent.Executor;

import io.barnabas.broker.partition.Workers;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.storage.store.LogStore;

/** Workers whose threads belong to a test, and whose timer never fires. */
public final class TestWorkers {
    private TestWorkers() {}

    public static Workers of(LogStore logs, Executor threads) {
        return of(logs, threads, threads);
    }

    /** With another executor for what may wait for a disk. */
    public static Workers of(LogStore logs, Executor threads, Executor ofDisks) {
        return new Workers(
                logs, threads::execute, name -> ofDisks, (delayMs, task) -> () -> true, () -> 0, new Telemetry());
    }
}
