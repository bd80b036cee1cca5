package io.barnabas.broker.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * How a {@link Client} reaches the nodes of a cluster: through sockets, or in a simulation. Each method makes one
 * attempt, in the highest version that both sides know.
 */
public interface ClusterChannel {
    /** Stands for whichever node answers. */
    int ANY_NODE = -1;

    /** Throws ApiException with NETWORK_EXCEPTION if the node is silent, or BROKER_NOT_AVAILABLE if all are. */
    ApiMessage send(int nodeId, ApiMessage request);

    /** Sends to several nodes at the same time. One that does not answer is left out. */
    Map<Integer, ApiMessage> sendAll(Map<Integer, ? extends ApiMessage> requests);

    /**
     * Like {@link #sendAll} for several rounds whose order does not matter, so that a channel may pipeline them. A node
     * that does not answer one is left out of the rest.
     */
    default List<Map<Integer, ApiMessage>> sendRounds(List<? extends Map<Integer, ? extends ApiMessage>> rounds) {
        var responses = new ArrayList<Map<Integer, ApiMessage>>();
        var silent = new HashSet<Integer>();
        for (var round : rounds) {
            var requests = new TreeMap<Integer, ApiMessage>(round);
            requests.keySet().removeAll(silent);
            var answered = sendAll(requests);
            requests.keySet().stream()
                    .filter(node -> !answered.containsKey(node))
                    .forEach(silent::add);
            responses.add(answered);
        }
        return responses;
    }

    /** The APIs that a node supports. It fails like {@link #send}. */
    ApiVersionsResponse versions(int nodeId);

    /**
     * Tries logins at the same time, each on a connection that is closed afterwards.
     *
     * @param listener empty for the one that this channel uses. Another one is reached with the same TLS, or none
     * @return for each login NONE, SASL_AUTHENTICATION_FAILED, NETWORK_EXCEPTION, or why the listener does not fit
     */
    default List<ErrorCode> logIn(Optional<HostPort> listener, List<? extends ClientMechanism> logins) {
        return Collections.nCopies(logins.size(), ErrorCode.UNSUPPORTED_SASL_MECHANISM);
    }

    default boolean usesTls() {
        return false;
    }

    /** Takes the address that the cluster has named for a node. */
    void remember(int nodeId, String host, int port);

    /** Whether it has an address for a node. */
    boolean knows(int nodeId);
}
