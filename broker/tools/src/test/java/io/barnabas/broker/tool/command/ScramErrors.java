package io.barnabas.broker.tool.command;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.barnabas.broker.client.connection.Addresses;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;

/** A proxy that lets changes of SCRAM credentials take effect, but puts errors into their responses. */
final class ScramErrors implements AutoCloseable {
    /** In a response, the user follows the size, the header, the throttle time and the number of results. */
    private static final int USER_POSITION = 14;

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final HostPort broker;
    private final Queue<ErrorCode> errors;

    /** @param errors one for each response, in order */
    ScramErrors(String broker, List<ErrorCode> errors) throws IOException {
        this.broker = Addresses.parse(broker, 0).get(0);
        this.errors = new ConcurrentLinkedQueue<>(errors);
        acceptNext();
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    private void acceptNext() {
        var thread = new Thread(this::serve, "scram-errors");
        thread.setDaemon(true);
        thread.start();
    }

    private void serve() {
        try (var client = server.accept();
                var node = new Socket(broker.host(), broker.port())) {
            acceptNext();
            while (true) {
                var request = frame(client);
                node.getOutputStream().write(request);
                var response = frame(node);
                if (ByteBuffer.wrap(request).getShort(Integer.BYTES) == ApiKey.ALTER_USER_SCRAM_CREDENTIALS.id()) {
                    ByteBuffer.wrap(response)
                            .putShort(
                                    USER_POSITION + response[USER_POSITION],
                                    errors.remove().code());
                }
                client.getOutputStream().write(response);
            }
        } catch (IOException e) {
            // The command or the test has closed its socket.
        }
    }

    private static byte[] frame(Socket from) throws IOException {
        var in = new DataInputStream(from.getInputStream());
        int size = in.readInt();
        return ByteBuffer.allocate(Integer.BYTES + size)
                .putInt(size)
                .put(in.readNBytes(size))
                .array();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
