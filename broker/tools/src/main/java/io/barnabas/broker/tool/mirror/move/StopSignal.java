package io.barnabas.broker.tool.mirror.move;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * How a cut-over learns that the applications have stopped.
 *
 * @param quietMs for so long, the source must have had no write and no commit
 * @param outwaitsGaps whether the source must also be quiet for longer than the applications were while they ran
 * @param confirmation asks the operator at its first call, and never blocks. It tells whether the answer has come
 */
public record StopSignal(long quietMs, boolean outwaitsGaps, Optional<BooleanSupplier> confirmation) {
    /** Twice the interval at which Kafka's consumers commit by default. */
    public static final StopSignal OBSERVED = new StopSignal(10_000, true, Optional.empty());

    /** Long enough for a write that was under way to show. */
    static final long SETTLING_MS = 2_000;

    public static StopSignal quietFor(long ms) {
        return new StopSignal(ms, false, Optional.empty());
    }

    public static StopSignal confirmedBy(BooleanSupplier operator) {
        return new StopSignal(SETTLING_MS, false, Optional.of(operator));
    }
}
