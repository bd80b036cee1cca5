package io.barnabas.broker.controlplane.lifecycle;

/**
 * Thrown when a broker cannot join its cluster, for example because another one with its {@code node.id} is running, or
 * because the cluster's metadata has another history than its logs.
 */
public final class RefusedBrokerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RefusedBrokerException(String message) {
        super(message);
    }
}
