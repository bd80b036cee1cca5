package io.barnabas.broker.network.peer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.harness.AcceptLoop;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ApiVersionsResponse;
import io.barnabas.protocol.message.ApiVersionsResponse.ApiVersion;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/**
 * A node that answers only ApiVersions itself. The test decides how it responds to all other requests: correctly,
 * incorrectly or not at all.
 */
final class FakePeer implements AutoCloseable {
    /** A request that has arrived. */
    record Received(FakePeer peer, Socket socket, ApiKey api, short version, int correlationId, ApiMessage request) {
        void answer(ApiMessage response) throws IOException {
            peer.answer(this, correlationId, response, version);
        }

        void sendRaw(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
            socket.getOutputStream().flush();
        }
    }

    final BlockingQueue<Received> requests = new LinkedBlockingQueue<>();
    /** The newest version of ApiVersions that this node knows. */
    volatile short apiVersionsVersion = 3;
    /** The newest version of every other API that this node knows. */
    volatile short newestVersion = Short.MAX_VALUE;

    /** Whether it does not even answer ApiVersions. */
    volatile boolean isSilent;

    private final AtomicInteger greetings = new AtomicInteger();
    private final AcceptLoop server;
    private final CopyOnWriteArrayList<Socket> sockets = new CopyOnWriteArrayList<>();

    FakePeer() throws IOException {
        // Some tests listen on the port again later, so the system must not hand it out in between.
        this(FreePorts.take(1).get(0));
    }

    FakePeer(int port) throws IOException {
        server = new AcceptLoop(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), socket -> {
            sockets.add(socket);
            start(() -> serve(socket));
        });
    }

    int port() {
        return server.port();
    }

    int connections() {
        return sockets.size();
    }

    /** How often it has sent its versions. */
    int greetings() {
        return greetings.get();
    }

    private static void start(Runnable task) {
        var thread = new Thread(task, "fake-peer");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve(Socket socket) {
        try {
            var in = new DataInputStream(socket.getInputStream());
            while (true) {
                var bytes = new byte[in.readInt()];
                in.readFully(bytes);
                var buffer = ByteBuffer.wrap(bytes);
                var api = ApiKey.of(buffer.getShort(0)).orElseThrow();
                short version = buffer.getShort(Short.BYTES);
                var reader = new WireReader(buffer);
                var header = RequestHeader.read(reader, api.requestHeaderVersion(version));
                var received = new Received(
                        this, socket, api, version, header.correlationId(), api.readRequest(reader, version));
                if (isSilent) {
                    continue;
                }
                if (api == ApiKey.API_VERSIONS) {
                    answerVersions(received);
                } else {
                    requests.add(received);
                }
            }
        } catch (IOException e) {
            // The connection was closed.
        }
    }

    private void answerVersions(Received received) throws IOException {
        boolean known = received.version() <= apiVersionsVersion;
        var response =
                new ApiVersionsResponse().errorCode((known ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION).code());
        for (var api : ApiKey.values()) {
            short newest = api == ApiKey.API_VERSIONS ? apiVersionsVersion : newestVersion;
            response.apiKeys()
                    .add(new ApiVersion().apiKey(api.id()).minVersion((short) 0).maxVersion(newest));
        }
        answer(received, received.correlationId(), response, known ? received.version() : 0);
        if (known) {
            greetings.incrementAndGet();
        }
    }

    void answer(Received received, int correlationId, ApiMessage response, short version) throws IOException {
        var writer = new WireWriter();
        new ResponseHeader()
                .correlationId(correlationId)
                .write(writer, received.api().responseHeaderVersion(version));
        response.write(writer, version);
        var out = new DataOutputStream(received.socket().getOutputStream());
        byte[] frame = writer.toByteArray();
        synchronized (received.socket()) {
            out.writeInt(frame.length);
            out.write(frame);
            out.flush();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
