package io.barnabas.broker.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/**
 * A connection to one node. After the {@link Handshake} it sends its requests one at a time, each in the highest
 * version that both sides know. It never waits for the node: {@link #advance} does what is possible at the moment.
 */
final class Connection implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int MAX_RESPONSE_BYTES = 256 << 20;
    private static final String NOT_KAFKA = "it does not answer like a Kafka broker without TLS";

    private final HostPort address;
    private final String clientId;
    private final int setupMs;
    private final Handshake handshake;
    private final Queue<Exchange<?>> exchanges = new ArrayDeque<>();
    private final Queue<ByteBuffer> unwritten = new ArrayDeque<>();
    /** The size and the correlation id of the next response. */
    private final ByteBuffer prefix = ByteBuffer.allocate(2 * Integer.BYTES);

    private Link link;
    private ByteBuffer response;
    private Sent underWay;
    private Deadline silence = Deadline.never();
    private int correlationId;
    private String failure;

    private record Sent(ApiKey api, short version, int silenceMs) {}

    /** @param setupMs how long the node may be silent during the handshake */
    Connection(Selector selector, HostPort address, String clientId, int setupMs) {
        this.address = address;
        this.clientId = clientId;
        this.setupMs = setupMs;
        handshake = new Handshake(address);
        try {
            var candidates = List.of(InetAddress.getAllByName(address.host()));
            link = new Link(selector, candidates, address.port(), Math.min(CONNECT_TIMEOUT_MS, setupMs));
        } catch (UnknownHostException e) {
            failure = "there is no host with this name";
        }
    }

    HostPort address() {
        return address;
    }

    boolean isOpen() {
        return failure == null;
    }

    /** Whether the connection is open, and its handshake is done. */
    boolean isReady() {
        return isOpen() && handshake.isDone();
    }

    /** Why the connection is closed, as a part of a sentence. */
    String failure() {
        return failure;
    }

    /** The node's response to ApiVersions. */
    ApiVersionsResponse supported() {
        return handshake.supported();
    }

    /** Adds a request behind those that have no response yet. */
    <R extends ApiMessage> Exchange<R> send(ApiMessage request, int responseMs) {
        var exchange = new Exchange<R>(request, responseMs);
        exchanges.add(exchange);
        if (isOpen()) {
            advance();
        } else {
            failExchanges();
        }
        return exchange;
    }

    /** Connects, writes and reads as far as that is possible without waiting. */
    void advance() {
        try {
            if (!isOpen() || !link.connect()) {
                return;
            }
            boolean moved = read();
            do {
                beginNext();
                moved |= write();
            } while (underWay == null && !exchanges.isEmpty());
            // A large message may take longer than the limit, as long as its bytes keep moving.
            if (underWay != null && moved) {
                silence = Deadline.in(underWay.silenceMs());
            } else if (underWay != null && silence.hasPassed()) {
                throw new SocketTimeoutException();
            }
            link.watch(!unwritten.isEmpty());
        } catch (SocketTimeoutException e) {
            giveUp();
        } catch (IOException e) {
            close(e.getMessage() == null ? "the broker closed the connection" : e.getMessage());
        } catch (MalformedMessageException e) {
            close("its response cannot be read (" + e.getMessage() + ")");
        }
    }

    private void beginNext() {
        if (underWay == null && !handshake.isDone()) {
            begin(handshake.request(), handshake.version(), setupMs);
        }
        while (underWay == null && !exchanges.isEmpty()) {
            var next = exchanges.element();
            try {
                short version = handshake.versionOf(api(next.request()));
                begin(next.request(), version, next.responseMs() == Exchange.NO_RESPONSE ? setupMs : next.responseMs());
                next.sent();
            } catch (ApiException e) {
                exchanges.remove().fail(e);
            }
        }
    }

    private static ApiKey api(ApiMessage request) {
        return ApiKey.of(request.apiKey()).orElseThrow();
    }

    private void begin(ApiMessage request, short version, int silenceMs) {
        var api = api(request);
        var writer = new WireWriter();
        try {
            writer.int32(0);
            new RequestHeader()
                    .requestApiKey(api.id())
                    .requestApiVersion(version)
                    .correlationId(++correlationId)
                    .clientId(clientId)
                    .write(writer, api.requestHeaderVersion(version));
            request.write(writer, version);
        } catch (IllegalStateException e) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The " + api.title() + " request cannot be sent to " + address + ": " + e.getMessage() + ".");
        }
        // Records are chunks of their own, which go to the socket without a copy.
        writer.chunks()
                .forEach(chunk -> unwritten.add(((Chunk.Bytes) chunk).buffer().slice()));
        unwritten.element().putInt(0, writer.sizeBytes() - Integer.BYTES);
        underWay = new Sent(api, version, silenceMs);
        silence = Deadline.in(silenceMs);
    }

    private boolean write() throws IOException {
        boolean moved = false;
        while (!unwritten.isEmpty()) {
            moved |= link.write(unwritten.element());
            if (unwritten.element().hasRemaining()) {
                return moved;
            }
            unwritten.remove();
        }
        if (underWay != null && handshake.isDone() && exchanges.element().responseMs() == Exchange.NO_RESPONSE) {
            underWay = null;
            exchanges.remove().complete(null);
        }
        return moved;
    }

    private boolean read() throws IOException {
        boolean moved = link.read(prefix);
        if (prefix.hasRemaining()) {
            return moved;
        }
        if (response == null) {
            response = allocate(prefix.getInt(0), prefix.getInt(Integer.BYTES));
        }
        moved |= link.read(response);
        if (!response.hasRemaining()) {
            deliver(response.flip());
            response = null;
            underWay = null;
            prefix.clear();
        }
        return moved;
    }

    private ByteBuffer allocate(int sizeBytes, int answeredId) throws IOException {
        if (underWay == null || answeredId != correlationId) {
            throw new IOException(handshake.isDone() ? "it answered another request than the one sent" : NOT_KAFKA);
        }
        if (sizeBytes < Integer.BYTES || sizeBytes > MAX_RESPONSE_BYTES) {
            throw new IOException("its response has " + sizeBytes + " bytes, and the limit is " + MAX_RESPONSE_BYTES);
        }
        return ByteBuffer.allocate(sizeBytes).putInt(answeredId);
    }

    private void deliver(ByteBuffer frame) throws IOException {
        if (!handshake.isDone()) {
            // In all versions of ApiVersions, the header is only the correlation id.
            handshake.accept(frame.position(Integer.BYTES).slice());
            return;
        }
        var reader = new WireReader(frame);
        ResponseHeader.read(reader, underWay.api().responseHeaderVersion(underWay.version()));
        var message = underWay.api().readResponse(reader, underWay.version());
        exchanges.remove().complete(message);
    }

    /** Closes the connection because the node takes too long. */
    void giveUp() {
        close("it did not answer in time" + (handshake.isDone() ? "" : ", perhaps it is still starting"));
    }

    @Override
    public void close() {
        close("it was closed");
    }

    private void close(String reason) {
        if (isOpen()) {
            failure = reason;
            link.close();
            unwritten.clear();
            response = null;
            failExchanges();
        }
    }

    private void failExchanges() {
        var cause = new ApiException(
                ErrorCode.NETWORK_EXCEPTION,
                handshake.isDone()
                        ? "The connection to " + address + " was lost: " + failure + "."
                        : "No broker answers at " + address + " (" + failure + ").");
        while (!exchanges.isEmpty()) {
            exchanges.remove().fail(cause);
        }
    }
}
