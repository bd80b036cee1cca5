package io.barnabas.broker.network.peer;

import io.barnabas.broker.network.socket.SocketBuffers;

/**
 * The settings of connections to other nodes.
 *
 * @param clientId names this node in the logs of the others
 * @param softwareVersion the version of this broker; letters, digits, dots and hyphens
 * @param maxResponseBytes a node that announces a larger response is disconnected
 * @param maxInFlightBytes the largest total size of a connection's requests that have no response yet. Further requests
 *     wait
 * @param maxIdleMs a connection without traffic is closed after this time. It should be shorter than the
 *     {@code connections.max.idle.ms} of the others, so that no request meets a connection that is being closed
 * @param clusterId the cluster to which the others must belong; null if it does not matter who answers
 */
public record PeerSettings(
        String clientId,
        String softwareVersion,
        int maxResponseBytes,
        int maxInFlightBytes,
        long maxIdleMs,
        String clusterId,
        PeerSecurity security,
        SocketBuffers buffers) {
    /**
     * More than any batch that a follower may have to copy, but less than the size that the first letters of a text
     * stand for, such as an HTTP response.
     */
    private static final int MAX_RESPONSE_BYTES = 1 << 30;

    private static final int MAX_IN_FLIGHT_BYTES = 16 << 20;
    private static final long MAX_IDLE_MS = 9 * 60_000;

    public PeerSettings(
            String clientId, String softwareVersion, int maxResponseBytes, int maxInFlightBytes, long maxIdleMs) {
        this(
                clientId,
                softwareVersion,
                maxResponseBytes,
                maxInFlightBytes,
                maxIdleMs,
                null,
                PeerSecurity.NONE,
                SocketBuffers.OF_KERNEL);
    }

    public static PeerSettings of(String clientId, String softwareVersion) {
        return new PeerSettings(clientId, softwareVersion, MAX_RESPONSE_BYTES, MAX_IN_FLIGHT_BYTES, MAX_IDLE_MS);
    }

    /** The same settings for connections that are kept only if the intended node of this cluster answers. */
    public PeerSettings inCluster(String id) {
        return new PeerSettings(
                clientId, softwareVersion, maxResponseBytes, maxInFlightBytes, maxIdleMs, id, security, buffers);
    }

    /** The same settings for a listener with TLS or SASL. */
    public PeerSettings securedBy(PeerSecurity proof) {
        return new PeerSettings(
                clientId, softwareVersion, maxResponseBytes, maxInFlightBytes, maxIdleMs, clusterId, proof, buffers);
    }

    /** The same settings with other socket buffers. */
    public PeerSettings with(SocketBuffers sizes) {
        return new PeerSettings(
                clientId, softwareVersion, maxResponseBytes, maxInFlightBytes, maxIdleMs, clusterId, security, sizes);
    }
}
