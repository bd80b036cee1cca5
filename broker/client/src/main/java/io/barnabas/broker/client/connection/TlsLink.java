package io.barnabas.broker.client.connection;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.ClientTlsFailures;

/** TLS over a {@link TcpLink}. The handshake advances with each read and write, and takes no bytes until it is done. */
final class TlsLink implements TransportLayer {
    /** So many records fit into each buffer, so that large messages need few system calls. */
    private static final int RECORDS = 4;

    private final TransportLayer link;
    private final SSLEngine engine;
    // Each buffer has its content between position and limit.
    private final ByteBuffer received;
    private final ByteBuffer decrypted;
    private final ByteBuffer encrypted;
    private final ByteBuffer nothing = ByteBuffer.allocate(0);

    private boolean hasBegun;
    private boolean hasHeard;
    /** Why no more bytes will come. The ones before that may contain an alert, which says more. */
    private IOException end;

    private TlsLink(TransportLayer link, SSLEngine engine) {
        this.link = link;
        this.engine = engine;
        int bytes = RECORDS * engine.getSession().getPacketBufferSize();
        received = ByteBuffer.allocate(bytes).flip();
        decrypted = ByteBuffer.allocate(bytes).flip();
        encrypted = ByteBuffer.allocate(bytes).flip();
    }

    static TransportLayer over(TransportLayer link, HostPort address, ClientSecurity security) {
        return new TlsLink(link, security.newEngine(address.host(), address.port()));
    }

    @Override
    public boolean connect() throws IOException {
        if (!hasBegun && link.connect()) {
            hasBegun = true;
            try {
                engine.beginHandshake();
            } catch (SSLException e) {
                throw explained(e);
            }
        }
        return hasBegun;
    }

    @Override
    public boolean read(ByteBuffer to) throws IOException {
        try {
            boolean moved = false;
            while (to.hasRemaining()) {
                if (decrypted.hasRemaining()) {
                    int count = Math.min(to.remaining(), decrypted.remaining());
                    to.put(decrypted.slice(decrypted.position(), count));
                    decrypted.position(decrypted.position() + count);
                } else if (!(answer() || decrypt() || receive())) {
                    break;
                }
                moved = true;
            }
            return moved;
        } catch (SSLException e) {
            throw explained(e);
        }
    }

    /** Sends what the engine itself has to say, and what the socket did not take before. */
    private boolean answer() throws IOException {
        boolean moved = false;
        for (var task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
            moved = true;
        }
        if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            moved |= encrypt(nothing);
        }
        moved |= flush();
        return moved;
    }

    private boolean decrypt() throws IOException {
        SSLEngineResult result;
        try {
            result = engine.unwrap(received, decrypted.clear());
        } finally {
            decrypted.flip();
        }
        if (result.getStatus() == SSLEngineResult.Status.CLOSED) {
            throw new EOFException();
        }
        return result.bytesConsumed() > 0 || result.getHandshakeStatus() == HandshakeStatus.NEED_TASK;
    }

    private boolean receive() throws IOException {
        if (end != null) {
            throw hasHeard
                    ? end
                    : new IOException("it closed the connection when TLS began; if this port has no TLS, set"
                            + " security.protocol to PLAINTEXT or SASL_PLAINTEXT");
        }
        int before = received.compact().position();
        try {
            link.read(received);
        } catch (IOException e) {
            end = e;
        }
        boolean moved = received.flip().limit() > before;
        hasHeard |= moved;
        return moved || end != null;
    }

    @Override
    public boolean write(ByteBuffer from) throws IOException {
        try {
            boolean moved = flush();
            while (from.hasRemaining() && !isShakingHands() && encrypt(from)) {
                moved = true;
                flush();
            }
            return moved;
        } catch (SSLException e) {
            throw explained(e);
        }
    }

    private boolean isShakingHands() {
        return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
    }

    /** Fills the buffer for the socket, and returns whether there was room. */
    private boolean encrypt(ByteBuffer from) throws SSLException {
        int before = encrypted.compact().position();
        try {
            SSLEngineResult result;
            do {
                result = engine.wrap(from, encrypted);
            } while (result.bytesProduced() > 0 && from.hasRemaining());
        } finally {
            encrypted.flip();
        }
        return encrypted.limit() > before;
    }

    /** A broker that refuses our certificate closes the connection, so a failure is left for the next read to report. */
    private boolean flush() {
        try {
            return link.write(encrypted);
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public boolean isFlushed() {
        return !encrypted.hasRemaining();
    }

    private IOException explained(SSLException failure) {
        var refusal = ClientTlsFailures.refusalIn(failure, engine.getPeerHost());
        return refusal.isPresent() ? refusal.orElseThrow() : new IOException("TLS failed: " + failure.getMessage());
    }

    @Override
    public void watch(boolean toWrite) {
        link.watch(!isFlushed() || (toWrite && !isShakingHands()));
    }

    /** Sends the last alert if the socket takes it at once, so that the broker's log has the reason. */
    @Override
    public void close() {
        try {
            if (hasBegun) {
                engine.closeOutbound();
                encrypt(nothing);
                flush();
            }
        } catch (SSLException e) {
            // The connection ends anyway.
        }
        link.close();
    }
}
