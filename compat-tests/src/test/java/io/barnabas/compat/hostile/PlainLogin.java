package io.barnabas.compat.hostile;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

import io.barnabas.compat.differential.Connection;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A user's connection, logged in with SASL/PLAIN. After the broker has closed it, the next request opens another. */
final class PlainLogin implements AutoCloseable {
    static final String PASSWORD = "password";

    private final int port;
    private final String user;
    private Connection connection;

    PlainLogin(int port, String user) {
        this.port = port;
        this.user = user;
    }

    private Connection open() {
        if (connection == null) {
            connection = new Connection(port);
            connection.exchange(new SaslHandshakeRequestData().setMechanism("PLAIN"), (short) 1);
            var token = ("\0" + user + "\0" + PASSWORD).getBytes(UTF_8);
            connection.exchange(new SaslAuthenticateRequestData().setAuthBytes(token), (short) 2);
        }
        return connection;
    }

    /** Returns the response; null if the broker closes the connection or stays silent. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    <T extends ApiMessage> T ask(ApiMessage request, int version) {
        try {
            return (T) open().exchange(request, (short) version);
        } catch (IllegalStateException | UncheckedIOException closed) {
            close();
            return null;
        }
    }

    /** The first error in the response; NETWORK_EXCEPTION if there is no response. */
    Errors errorOf(ApiMessage request, int version) {
        ApiMessage response = ask(request, version);
        return response == null ? Errors.NETWORK_EXCEPTION : Errors.forCode(MessageFields.firstError(response));
    }

    /** Does not wait for the response. Returns false if the broker has closed the connection. */
    boolean send(ByteBuffer frame) {
        try {
            open().sendFrame(frame.duplicate());
            return true;
        } catch (IllegalStateException | UncheckedIOException closed) {
            close();
            return false;
        }
    }

    /** The next response; null if the broker closes the connection or stays silent. */
    ByteBuffer receive() {
        try {
            var frame = connection == null ? null : connection.receiveFrame();
            if (frame == null) {
                close();
            }
            return frame;
        } catch (IllegalStateException | UncheckedIOException silent) {
            close();
            return null;
        }
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
