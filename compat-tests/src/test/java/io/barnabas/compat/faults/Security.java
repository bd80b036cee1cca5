package io.barnabas.compat.faults;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.apache.kafka.clients.admin.Admin;

/** What a cluster and its clients need for TLS, logins and ACLs. The default methods are for a cluster without them. */
interface Security {
    Security NONE = new Security() {};

    /** The users, by what their clients do. */
    enum User {
        OPERATOR,
        WRITER,
        TRANSACTOR,
        READER,
        PROBE,
        /** The user of {@link IdleClients}. At its limit, a node closes a connection of the user that has most. */
        IDLER
    }

    default Map<String, String> ofNode(String host) {
        return Map.of();
    }

    /** The values of {@code format --add-scram}. */
    default List<String> firstUsers() {
        return List.of();
    }

    default Map<String, String> ofClient(User user) {
        return Map.of();
    }

    /** Creates the users and the ACLs of the clients. */
    default void admitClients(Admin admin) throws Exception {}

    /** Adds TLS to the connection of a probe. */
    default Socket secure(Socket connected) throws IOException {
        return connected;
    }

    /** The message with which a probe logs in with PLAIN at a port; empty if it need not. */
    default Optional<String> plainLogin(User user, int port) {
        return Optional.empty();
    }
}
