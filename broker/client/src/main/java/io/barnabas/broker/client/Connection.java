package io.barnabas.broker.client;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/**
 * A connection to one broker. It sends each request in the highest version that both sides know. Several requests can
 * be in flight; their responses arrive in the same order.
 */
final class Connection implements AutoCloseable {
    /** All brokers since Kafka 2.4 know this version of ApiVersions. */
    private static final short VERSION_OF_API_VERSIONS = 3;

    private static final int CONNECT_TIMEOUT_MS = 5_000;
    /** Our own APIs have this key or a higher one. ApiVersions responses do not list them. */
    private static final int FIRST_OWN_KEY = 1_000;

    private static final int MAX_RESPONSE_BYTES = 256 << 20;
    /** After this part of the time for a response, the user learns what the program is waiting for. */
    private static final int PATIENCE = 8;

    private final HostPort address;
    private final String clientId;
    private final int responseMs;
    private final Consumer<String> notices;
    private final Socket socket;
    private final DataInputStream in;
    private final OutputStream out;
    private final Map<Short, ApiVersionsResponse.ApiVersion> versions = new HashMap<>();
    private final Queue<Sent> underWay = new ArrayDeque<>();
    private final ApiVersionsResponse supported;
    private int correlationId;
    private boolean hasNotified;

    private record Sent(ApiKey api, short version) {}

    /**
     * @param responseMs how long to wait for a response
     * @param notices gets a sentence for the user if a response takes long
     */
    Connection(HostPort address, String clientId, int responseMs, Consumer<String> notices) throws IOException {
        this.address = address;
        this.clientId = clientId;
        this.responseMs = responseMs;
        this.notices = notices;
        socket = connect(
                InetAddress.getAllByName(address.host()), address.port(), Math.min(CONNECT_TIMEOUT_MS, responseMs));
        try {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(responseMs);
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            out = socket.getOutputStream();
            send(
                    new ApiVersionsRequest().clientSoftwareName("barnabas-tool").clientSoftwareVersion("1"),
                    ApiKey.API_VERSIONS,
                    VERSION_OF_API_VERSIONS);
            supported = (ApiVersionsResponse) receive();
            supported.apiKeys().forEach(version -> versions.put(version.apiKey(), version));
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Tries all addresses of the host. One name may stand for all brokers, or have an address for IPv6 that the broker
     * does not use.
     *
     * @throws IOException the failure of the first address, if none accepts the connection
     */
    static Socket connect(InetAddress[] candidates, int port, int timeoutMs) throws IOException {
        IOException first = null;
        for (var candidate : candidates) {
            var socket = new Socket();
            try {
                socket.connect(new InetSocketAddress(candidate, port), timeoutMs);
                return socket;
            } catch (IOException e) {
                socket.close();
                first = first == null ? e : first;
            }
        }
        throw first;
    }

    HostPort address() {
        return address;
    }

    /** The broker's response to ApiVersions. */
    ApiVersionsResponse supported() {
        return supported;
    }

    ApiMessage call(ApiMessage request) throws IOException {
        send(request);
        return receive();
    }

    /** @throws ApiException if the broker does not know the API in a version that this program knows */
    void send(ApiMessage request) throws IOException {
        ApiKey api = ApiKey.of(request.apiKey()).orElseThrow();
        if (api.id() >= FIRST_OWN_KEY) {
            send(request, api, api.highestVersion());
            return;
        }
        var known = versions.get(api.id());
        if (known == null || known.minVersion() > api.highestVersion() || known.maxVersion() < api.lowestVersion()) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The broker at " + address + " does not support " + api.title() + " requests."
                            + (versions.containsKey(ApiKey.METADATA.id())
                                    ? ""
                                    : " This port is for controllers. Use the port for clients."));
        }
        send(request, api, (short) Math.min(known.maxVersion(), api.highestVersion()));
    }

    private void send(ApiMessage request, ApiKey api, short version) throws IOException {
        var writer = new WireWriter();
        writer.int32(0);
        new RequestHeader()
                .requestApiKey(api.id())
                .requestApiVersion(version)
                .correlationId(++correlationId)
                .clientId(clientId)
                .write(writer, api.requestHeaderVersion(version));
        request.write(writer, version);
        byte[] frame = writer.toByteArray();
        ByteBuffer.wrap(frame).putInt(frame.length - Integer.BYTES);
        out.write(frame);
        underWay.add(new Sent(api, version));
    }

    /** Waits for the response to the oldest request that has none yet. */
    ApiMessage receive() throws IOException {
        Sent sent = underWay.remove();
        awaitResponse();
        int sizeBytes = in.readInt();
        if (sizeBytes < Integer.BYTES || sizeBytes > MAX_RESPONSE_BYTES) {
            throw new IOException("it does not answer like a Kafka broker without TLS");
        }
        byte[] response = new byte[sizeBytes];
        in.readFully(response);
        var reader = new WireReader(ByteBuffer.wrap(response));
        ResponseHeader.read(reader, sent.api().responseHeaderVersion(sent.version()));
        return sent.api().readResponse(reader, sent.version());
    }

    private void awaitResponse() throws IOException {
        if (hasNotified) {
            return;
        }
        socket.setSoTimeout(responseMs / PATIENCE);
        in.mark(1);
        try {
            in.read();
            in.reset();
        } catch (SocketTimeoutException e) {
            hasNotified = true;
            notices.accept("Waiting for " + address + " to answer ...");
        }
        socket.setSoTimeout(responseMs);
    }

    /** Forgets the last request: the broker sends no response to it. */
    void expectNoResponse() {
        underWay.clear();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The connection is not needed any more, so this failure does not matter.
        }
    }
}
