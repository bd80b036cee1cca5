package io.barnabas.broker.security.acl;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.message.SaslAuthenticateRequest;
import io.barnabas.protocol.message.SaslAuthenticateResponse;
import io.barnabas.protocol.message.SaslHandshakeRequest;
import io.barnabas.protocol.message.SaslHandshakeResponse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The users of the tests of ACLs, who log in with SASL/PLAIN. */
final class PlainUsers {
    /** The nodes are this super user. */
    static final String ADMIN = "admin";
    /** Is part of every password. */
    static final String SECRET = "s3cr3t";

    private PlainUsers() {}

    /** Three nodes with ACLs, which know these users on all listeners. */
    static ClusterPlan plan(Path home, List<String> users) {
        return new ClusterPlan(home)
                .combined(1, 2, 3)
                .host(ClusterPlan.CONTROLLER, "localhost")
                .plainLogins(SECRET, ADMIN, users)
                .acls(ADMIN)
                .set("controlled.shutdown.enable", "false");
    }

    static RawClient logIn(String user, int port) throws IOException {
        var client = new RawClient(port);
        client.call(new SaslHandshakeRequest().mechanism("PLAIN"), 1, SaslHandshakeResponse.class);
        var token = ("\0" + user + "\0" + SECRET).getBytes(UTF_8);
        assertEquals(
                0,
                client.call(new SaslAuthenticateRequest().authBytes(token), 2, SaslAuthenticateResponse.class)
                        .errorCode());
        return client;
    }
}
