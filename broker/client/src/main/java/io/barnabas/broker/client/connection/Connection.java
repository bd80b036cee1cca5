package io.barnabas.broker.client.connection;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Queue;

import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.client.security.RefusalException;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.BrokerIntroduction;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsRequest;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/**
 * A connection to one node. After the {@link ConnectionHandshake} and the {@link ConnectionCheck} it sends its requests
 * one at a time, unless they may overlap, each in the highest version that both sides know, and pauses for as long as a
 * response says. It never waits for the node: {@link #advance} does what is possible at the moment.
 */
public final class Connection implements AutoCloseable {
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int MAX_RESPONSE_BYTES = 256 << 20;
    /** Our own APIs have this key or a higher one. ApiVersions responses do not list them. */
    private static final int FIRST_OWN_KEY = 1_000;
    /** All brokers since Kafka 2.4 know this version, so most handshakes need one request. */
    private static final short GREETING_VERSION = 3;

    private final ClientClock clock;
    private final HostPort address;
    private final String clientId;
    private final int setupMs;
    private final ClientSecurity security;
    private final ConnectionHandshake handshake;
    /** Null if the connection is only meant for the handshake. */
    private final ConnectionCheck check;

    private final Deque<InFlightRequest<?>> exchanges = new ArrayDeque<>();
    private final Queue<Sent> underWay = new ArrayDeque<>();
    private final Queue<ByteBuffer> unwritten = new ArrayDeque<>();
    /** The size and the correlation id of the next response. */
    private final ByteBuffer prefix = ByteBuffer.allocate(2 * Integer.BYTES);

    private TransportLayer link;
    /** The request of the handshake that is due or under way; null if other requests may be sent. */
    private ConnectionHandshake.Step step;

    private boolean wasConnected;
    private boolean wasTooSlow;
    private boolean wasReady;
    private boolean wasChecked;
    private boolean endsAfterCheck;
    private boolean wasAnswered;
    private boolean mayNeedLogin;
    private WaitDeadline throttle = WaitDeadline.now();
    private ByteBuffer response;
    private WaitDeadline silence = WaitDeadline.never();
    private int correlationId;
    private String failure;
    private ApiException refusal;

    /** @param exchange null for a step of the handshake */
    private record Sent(InFlightRequest<?> exchange, int id, ApiKey api, short version, int silenceMs, long nanos) {}

    /** @param setupMs how long the node may be silent during the handshake */
    Connection(
            LinkSelector links,
            ClientClock clock,
            HostPort address,
            String clientId,
            int setupMs,
            ClientSecurity security,
            ConnectionCheck check) {
        this.clock = clock;
        this.address = address;
        this.clientId = clientId;
        this.setupMs = setupMs;
        this.security = security;
        this.check = check;
        handshake = new ConnectionHandshake(
                greeting(),
                GREETING_VERSION,
                address.host(),
                security.mechanism().orElse(null));
        step = handshake.first();
        try {
            var tcp = links.open(address, Math.min(CONNECT_TIMEOUT_MS, setupMs));
            link = security.usesTls() ? TlsLink.over(tcp, address, security) : tcp;
        } catch (UnknownHostException e) {
            failure = "there is no host with this name";
        }
    }

    public static ApiVersionsRequest greeting() {
        return new ApiVersionsRequest()
                .clientSoftwareName(BrokerIntroduction.SOFTWARE_NAME)
                .clientSoftwareVersion(BrokerIntroduction.SOFTWARE_VERSION);
    }

    public HostPort address() {
        return address;
    }

    public boolean isOpen() {
        return failure == null;
    }

    /** Whether the connection is open, and its handshake is done. */
    public boolean isReady() {
        return isOpen() && wasReady;
    }

    /** Whether the connection is open and has passed the {@link ClusterCheck}, so that it sends requests. */
    public boolean isChecked() {
        return isOpen() && wasChecked;
    }

    /** Lets the connection close itself once it knows whom it has reached. Returns it. */
    Connection onlyForCheck() {
        endsAfterCheck = true;
        return this;
    }

    /** Throws if the connection has reached another cluster. */
    public void throwMismatch() {
        if (check.mismatch().isPresent()) {
            throwRefusal();
        }
    }

    /** Why the connection is closed, as a part of a sentence. */
    public String failure() {
        return failure;
    }

    /** Whether the node has accepted the connection, and then has not answered in time. */
    public boolean hasHung() {
        return wasConnected && wasTooSlow;
    }

    /** Throws the reason why the connection is closed, if another one would end alike. */
    public void throwRefusal() {
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Whether the node has closed the connection as a listener with SASL does if a client does not log in. */
    boolean mayNeedLogin() {
        return mayNeedLogin;
    }

    /** See {@link ConnectionHandshake#askForLogin}. */
    void askForLogin() {
        handshake.askForLogin();
    }

    /** How long the next request must still wait because of a quota. */
    public int throttledMs() {
        return throttle.leftMs(Integer.MAX_VALUE);
    }

    /** The node's response to ApiVersions. */
    public ApiVersionsResponse supported() {
        return handshake.supported();
    }

    /** Adds a request behind those that have no response yet. */
    public <R extends ApiMessage> InFlightRequest<R> send(ApiMessage request, int responseMs) {
        return send(new InFlightRequest<R>(request, responseMs));
    }

    public <R extends ApiMessage> InFlightRequest<R> send(InFlightRequest<R> exchange) {
        if (failsAfterStop(exchange)) {
            return exchange;
        }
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
        boolean isConnected = false;
        try {
            if (!isOpen() || !link.connect()) {
                return;
            }
            isConnected = true;
            wasConnected = true;
            boolean moved = read();
            // TLS may have decrypted the next response already, and no selector would tell.
            for (boolean more = moved; more && !underWay.isEmpty(); ) {
                more = read();
            }
            advanceCheck();
            if (!isOpen()) {
                return;
            }
            do {
                beginNext();
                moved |= write();
            } while (maySend());
            // A large message may take longer than the limit, as long as its bytes keep moving.
            if (!underWay.isEmpty() && moved) {
                silence = clock.deadlineIn(underWay.element().silenceMs());
            } else if (!underWay.isEmpty() && silence.hasPassed()) {
                throw new SocketTimeoutException();
            }
            link.watch(!unwritten.isEmpty());
        } catch (SocketTimeoutException e) {
            giveUp();
        } catch (RefusalException e) {
            refuse(e);
        } catch (IOException e) {
            broke(e.getMessage() == null ? "the broker closed the connection" : e.getMessage(), isConnected);
        } catch (MalformedMessageException e) {
            close("its response cannot be read (" + e.getMessage() + ")");
        }
    }

    private void advanceCheck() {
        if (check == null || !wasReady || wasChecked || !check.advance()) {
            return;
        }
        check.mismatch().ifPresent(mismatch -> {
            refusal = mismatch.error();
            close(mismatch.phrase());
        });
        wasChecked = true;
        if (endsAfterCheck) {
            close();
        }
    }

    private boolean failsAfterStop(InFlightRequest<?> exchange) {
        var stop = check.stop();
        stop.ifPresent(exchange::fail);
        return stop.isPresent();
    }

    private void beginNext() {
        if (underWay.isEmpty() && maySend() && handshake.isLoginDue(clock.nanoTime())) {
            step = handshake.login();
        }
        if (underWay.isEmpty() && step != null) {
            begin(null, step.request(), step.version(), setupMs);
        }
        while (maySend()) {
            var next = exchanges.remove();
            if (!check.asks(next) && failsAfterStop(next)) {
                continue;
            }
            try {
                short version = FetchTopicNames.versionFor(next.request(), versionOf(api(next.request())));
                int silenceMs = next.responseMs() == InFlightRequest.NO_RESPONSE ? setupMs : next.responseMs();
                begin(next, next.nextPart(version), version, silenceMs);
                next.sent();
            } catch (ApiException e) {
                next.fail(e);
            }
        }
    }

    private boolean maySend() {
        return step == null
                && !exchanges.isEmpty()
                && (wasChecked || check.asks(exchanges.element()))
                && (underWay.isEmpty() || mayOverlap())
                && throttle.hasPassed();
    }

    /** A new login needs the connection for itself. */
    private boolean mayOverlap() {
        return exchanges.element().mayOverlap()
                && underWay.element().exchange().mayOverlap()
                && !handshake.isLoginDue(clock.nanoTime());
    }

    private short versionOf(ApiKey api) {
        short version = api.id() >= FIRST_OWN_KEY ? api.highestVersion() : handshake.versionOf(api);
        if (version == ConnectionHandshake.NO_VERSION) {
            throw new ApiException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The broker at " + address + " does not support " + api.title() + " requests."
                            + (handshake.versionOf(ApiKey.METADATA) == ConnectionHandshake.NO_VERSION
                                    ? " This port is for controllers. Use the port for clients."
                                    : ""));
        }
        return version;
    }

    private static ApiKey api(ApiMessage request) {
        return ApiKey.of(request.apiKey()).orElseThrow();
    }

    private void begin(InFlightRequest<?> exchange, ApiMessage request, short version, int silenceMs) {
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
        var buffers = writer.chunks().stream()
                .map(chunk -> ((Chunk.Bytes) chunk).buffer().slice())
                .toList();
        buffers.get(0).putInt(0, writer.sizeBytes() - Integer.BYTES);
        unwritten.addAll(buffers);
        underWay.add(new Sent(exchange, correlationId, api, version, silenceMs, clock.nanoTime()));
        silence = clock.deadlineIn(silenceMs);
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
        if (!underWay.isEmpty()
                && step == null
                && link.isFlushed()
                && underWay.element().exchange().responseMs() == InFlightRequest.NO_RESPONSE) {
            underWay.remove().exchange().complete(null);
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
            deliver(underWay.element(), response.flip());
            response = null;
            underWay.remove();
            prefix.clear();
        }
        return moved;
    }

    private ByteBuffer allocate(int sizeBytes, int answeredId) throws IOException {
        if (underWay.isEmpty() || answeredId != underWay.element().id()) {
            throw new IOException(
                    wasReady
                            ? "it answered another request than the one sent"
                            : "it does not answer like a Kafka broker");
        }
        int maxBytes = step == null ? MAX_RESPONSE_BYTES : ConnectionHandshake.MAX_RESPONSE_BYTES;
        if (sizeBytes < Integer.BYTES || sizeBytes > maxBytes) {
            throw new IOException("its response has " + sizeBytes + " bytes, and the limit is " + maxBytes);
        }
        return ByteBuffer.allocate(sizeBytes).putInt(answeredId);
    }

    private void deliver(Sent sent, ByteBuffer frame) throws IOException {
        if (step != null) {
            step = handshake.after(step.read(frame, correlationId), sent.nanos());
            if (step == null && !wasReady && check != null) {
                check.begin(handshake, setupMs).ifPresent(exchanges::addFirst);
            }
            wasReady |= step == null;
            return;
        }
        var reader = new WireReader(frame);
        ResponseHeader.read(reader, sent.api().responseHeaderVersion(sent.version()));
        var message = sent.api().readResponse(reader, sent.version());
        wasAnswered = true;
        throttle = clock.deadlineIn(message.throttleTimeMs());
        sent.exchange().take(message);
        if (!sent.exchange().isDone()) {
            exchanges.addFirst(sent.exchange());
        }
    }

    /** Closes the connection, and guesses whether the node expects more security than this client uses. */
    private void broke(String why, boolean wasConnected) {
        boolean mayNeedTls = wasConnected && !security.usesTls() && handshake.supported() == null;
        mayNeedLogin = wasReady
                && !underWay.isEmpty()
                && !wasAnswered
                && security.mechanism().isEmpty();
        if (mayNeedTls && ClientFileAdvice.isTlsAlert(prefix)) {
            refuse(new RefusalException(RefusalException.Kind.PROTOCOL, "it requires TLS"));
        } else if (mayNeedTls && prefix.position() == 0) {
            close(why + ClientFileAdvice.PERHAPS_TLS);
        } else {
            close(mayNeedLogin ? why + ClientFileAdvice.PERHAPS_SASL : why);
        }
    }

    private void refuse(RefusalException cause) {
        refusal = new ApiException(
                cause.kind().error(),
                "Cannot connect to " + address + ": " + cause.getMessage() + ". "
                        + ClientFileAdvice.after(cause.kind()));
        close(cause.getMessage());
    }

    /** Closes the connection because the node takes too long. */
    public void giveUp() {
        wasTooSlow |= isOpen();
        close("it did not answer in time" + (wasReady ? "" : ", perhaps it is still starting"));
    }

    @Override
    public void close() {
        close("it was closed");
    }

    private void close(String reason) {
        if (isOpen()) {
            failure = reason;
            link.close();
            if (check != null) {
                check.close();
            }
            unwritten.clear();
            response = null;
            failExchanges();
        }
    }

    private void failExchanges() {
        var loss = new ApiException(
                ErrorCode.NETWORK_EXCEPTION,
                wasReady
                        ? "The connection to " + address + " was lost: " + failure + "."
                        : "No broker answers at " + address + " (" + failure + ").");
        underWay.stream().map(Sent::exchange).filter(Objects::nonNull).forEach(exchanges::add);
        underWay.clear();
        while (!exchanges.isEmpty()) {
            exchanges.remove().fail(refusal == null ? loss : refusal);
        }
    }
}
