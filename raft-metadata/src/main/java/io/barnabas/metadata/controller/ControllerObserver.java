package io.barnabas.metadata.controller;

/** Learns how long the work of a {@link Controller} takes, for metrics. Called on any thread; it must not block. */
public interface ControllerObserver {
    ControllerObserver NONE = new ControllerObserver() {};

    /** The monotonic clock for the times that this observer is given. */
    default long nanoTime() {
        return 0;
    }

    /** A call has been decided just now. */
    default void decided(long arrivedNanos, long beganNanos) {}

    /** A call was answered with REQUEST_TIMED_OUT, because too many were waiting. */
    default void refused() {}

    /** A batch of this controller has been committed and applied just now. */
    default void committed(long proposedNanos) {}

    /** The controller has caught an unexpected exception. */
    default void failed() {}
}
