package io.barnabas.broker.client;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.ClientNetwork;
import io.barnabas.broker.client.connection.Connection;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Decides how long a client waits and retries, and tells the user about long waits. */
public final class RetryPolicy {
    private static final int PAUSE_MS = 100;
    /** After this part of the time for a response, the user learns what the program is waiting for. */
    private static final int QUIET_PART = 8;

    private final ClientClock clock;
    private Client.Limits limits;
    private Consumer<String> notices = notice -> {};
    private BooleanSupplier givesUp = () -> false;
    private UnaryOperator<String> wording = UnaryOperator.identity();
    /** The end of the call that is running; null between calls. */
    private Long endMs;

    private WaitDeadline quotasEnd = WaitDeadline.never();
    private Connection announced;

    RetryPolicy(ClientClock clock, Client.Limits limits) {
        this.clock = clock;
        this.limits = limits;
    }

    Client.Limits limits() {
        return limits;
    }

    void limits(Client.Limits newLimits) {
        limits = newLimits;
    }

    void onLongWait(Consumer<String> newNotices) {
        notices = newNotices;
    }

    void giveUpWhen(BooleanSupplier condition) {
        givesUp = condition;
    }

    void waitForQuotasUntil(WaitDeadline deadline) {
        quotasEnd = deadline;
    }

    void rewordFailures(UnaryOperator<String> newWording) {
        wording = newWording;
    }

    ApiException reworded(ApiException failure) {
        return new ApiException(failure.error(), wording.apply(failure.getMessage()));
    }

    void tell(String notice) {
        notices.accept(notice);
    }

    /** Runs calls with other limits, and without notices. */
    public <T> T quietly(Client.Limits other, Supplier<T> calls) {
        var usualLimits = limits;
        var usualNotices = notices;
        limits = other;
        notices = notice -> {};
        try {
            return calls.get();
        } finally {
            limits = usualLimits;
            notices = usualNotices;
        }
    }

    /**
     * Makes attempts until one succeeds or the time is over. Calls inside an attempt are not repeated by themselves, so
     * that their times do not add up.
     *
     * @param repeats whether a result is worth another attempt; the last one is returned in any case
     * @param survives whether an error is worth another attempt
     */
    <T> T retrying(Supplier<T> attempt, Predicate<T> repeats, Predicate<ErrorCode> survives) {
        if (endMs != null) {
            return attempt.get();
        }
        endMs = clock.nowMs() + limits.callMs();
        try {
            return attempts(attempt, repeats, survives);
        } catch (ApiException e) {
            throw reworded(e);
        } finally {
            endMs = null;
        }
    }

    private <T> T attempts(Supplier<T> attempt, Predicate<T> repeats, Predicate<ErrorCode> survives) {
        long retriesEndMs = clock.nowMs() + limits.retryMs();
        long connectsEndMs = clock.nowMs() + limits.connectMs();
        boolean hasTold = false;
        while (true) {
            try {
                T result = attempt.get();
                if (!repeats.test(result) || !pause(retriesEndMs)) {
                    return result;
                }
            } catch (ApiException e) {
                boolean isAlone = e.error() == ErrorCode.BROKER_NOT_AVAILABLE;
                if (!survives.test(e.error()) || !pause(isAlone ? connectsEndMs : retriesEndMs)) {
                    throw e;
                }
                if (!hasTold && (isAlone || e.error() == ErrorCode.NOT_CONTROLLER)) {
                    hasTold = true;
                    int seconds = (isAlone ? limits.connectMs() : limits.retryMs()) / 1_000;
                    tell(e.getMessage() + " Trying again for " + seconds + " s ...");
                }
            }
        }
    }

    /** Waits a moment before the next attempt, and returns whether there is time for it. */
    private boolean pause(long untilMs) {
        if (clock.nowMs() >= untilMs) {
            return false;
        }
        clock.pause(PAUSE_MS);
        return !isOver() && !clock.isInterrupted();
    }

    /**
     * Begins a wait. Each test of the result waits a moment for a connection, and is false if the time is over. It
     * throws if a quota would hold the connection up for too long.
     */
    Predicate<Connection> waiting(ClientNetwork network) {
        var quiet = clock.deadlineIn(limits.responseMs() / QUIET_PART);
        return connection -> {
            if (isOver()) {
                return false;
            }
            refuseLongThrottle(connection);
            if (quiet.hasPassed() && !connection.equals(announced)) {
                announced = connection;
                int seconds = connection.throttledMs() / 1_000;
                tell(
                        seconds > 0
                                ? "Waiting " + seconds + " s for " + connection.address()
                                        + ", because a quota is used up ..."
                                : "Waiting for " + connection.address() + " to answer ...");
            }
            network.poll(ClientNetwork.TICK_MS);
            return true;
        };
    }

    private void refuseLongThrottle(Connection connection) {
        int throttledMs = connection.throttledMs();
        if (throttledMs > quotasEnd.leftMs(Integer.MAX_VALUE)) {
            // The request that waits must not be sent later.
            connection.close();
            throw new ApiException(
                    ErrorCode.THROTTLING_QUOTA_EXCEEDED,
                    "A quota is used up: the broker at " + connection.address() + " asks for a pause of "
                            + (throttledMs + 999L) / 1_000 + " s.");
        }
    }

    boolean isOver() {
        return (endMs != null && clock.nowMs() >= endMs) || givesUp.getAsBoolean();
    }
}
