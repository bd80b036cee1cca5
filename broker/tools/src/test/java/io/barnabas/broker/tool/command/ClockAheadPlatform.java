package io.barnabas.broker.tool.command;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.connection.ClientClock;

/** A machine whose wall clock is ahead. */
final class ClockAheadPlatform extends ClientPlatform {
    private final Duration ahead;

    private record ClockAhead(ClientClock real, long aheadMs) implements ClientClock {
        @Override
        public long nowMs() {
            return real.nowMs();
        }

        @Override
        public long wallClockMs() {
            return real.wallClockMs() + aheadMs;
        }

        @Override
        public void pause(long ms) {
            real.pause(ms);
        }

        @Override
        public boolean isInterrupted() {
            return real.isInterrupted();
        }
    }

    ClockAheadPlatform(Duration ahead) {
        this.ahead = ahead;
    }

    @Override
    protected ClientClock clock(BooleanSupplier interrupted, IntConsumer idle) {
        return new ClockAhead(super.clock(interrupted, idle), ahead.toMillis());
    }
}
