package io.barnabas.broker.network.tls;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

import io.barnabas.broker.client.security.KeyStores;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;

/** A connection to a {@link TlsServer} with the JDK's sockets. The handshake begins with the first request. */
final class TlsClient implements AutoCloseable {
    private static final short VERSION = 4;
    private static final int READ_TIMEOUT_MS = 60_000;

    final SSLSocket socket;

    TlsClient(int port, Map<String, String> settings) throws IOException, GeneralSecurityException {
        this(port, context(settings));
    }

    TlsClient(int port, SSLContext context) throws IOException {
        socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(READ_TIMEOUT_MS);
    }

    static SSLContext context(Map<String, String> values) throws GeneralSecurityException {
        var settings = SecuritySettings.of(values);
        var context = SSLContext.getInstance("TLS");
        context.init(KeyStores.keyManagers(settings), KeyStores.trustManagers(settings), null);
        return context;
    }

    static String principal(int port, Map<String, String> settings) throws IOException, GeneralSecurityException {
        try (var client = new TlsClient(port, settings)) {
            return client.principal();
        }
    }

    /** The certificate that a new connection gets. */
    static Certificate certificate(int port, Map<String, String> settings)
            throws IOException, GeneralSecurityException {
        try (var client = new TlsClient(port, settings)) {
            client.socket.startHandshake();
            return client.socket.getSession().getPeerCertificates()[0];
        }
    }

    TlsClient with(String protocol) {
        socket.setEnabledProtocols(new String[] {protocol});
        return this;
    }

    String principal() throws IOException {
        send(new MetadataRequest());
        return ((MetadataResponse) receive(ApiKey.METADATA)).clusterId();
    }

    static byte[] frame(ApiMessage request) {
        byte[] body = RawClient.frame(request, VERSION, 1);
        return ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(body.length)
                .put(body)
                .array();
    }

    void send(ApiMessage request) throws IOException {
        socket.getOutputStream().write(frame(request));
    }

    ApiMessage receive(ApiKey api) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        var reader = new WireReader(ByteBuffer.wrap(frame));
        ResponseHeader.read(reader, api.responseHeaderVersion(VERSION));
        return api.readResponse(reader, VERSION);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
