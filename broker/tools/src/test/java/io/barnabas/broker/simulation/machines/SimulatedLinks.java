package io.barnabas.broker.simulation.machines;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.connection.LinkSelector;
import io.barnabas.broker.client.connection.TransportLayer;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.RequestHeader;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.WireReader;
import io.barnabas.protocol.wire.WireWriter;

/** Carries the frames of a real client over the simulated network. The host "broker2" is node 2. */
final class SimulatedLinks implements LinkSelector {
    /** As with TCP, what was written before a close still arrives. */
    private static final long LINGER_MS = 10;

    private final SimulatedTime time;
    private final CommandProcess process;
    private final SimulatedCluster cluster;
    private final List<NodeLink> links = new ArrayList<>();

    SimulatedLinks(SimulatedTime time, CommandProcess process, SimulatedCluster cluster) {
        this.time = time;
        this.process = process;
        this.cluster = cluster;
    }

    @Override
    public TransportLayer open(HostPort address, int connectMs) {
        var link = new NodeLink(cluster.connect(Integer.parseInt(address.host().replace("broker", ""))));
        links.add(link);
        return link;
    }

    @Override
    public void select(int maxWaitMs) {
        for (int ms = 0; ms < maxWaitMs && links.stream().noneMatch(NodeLink::isReadable); ms++) {
            process.pause(1);
        }
    }

    @Override
    public void close() {
        List.copyOf(links).forEach(NodeLink::close);
    }

    private final class NodeLink implements TransportLayer {
        /** Null if the node is down. */
        private final ClientConnection connection;

        private final ByteArrayOutputStream written = new ByteArrayOutputStream();
        private final Deque<ByteBuffer> arrived = new ArrayDeque<>();

        NodeLink(ClientConnection connection) {
            this.connection = connection;
        }

        boolean isReadable() {
            return !arrived.isEmpty() || connection == null || !connection.isOpen();
        }

        @Override
        public boolean connect() throws IOException {
            if (connection == null) {
                throw new ConnectException("Connection refused");
            }
            return true;
        }

        @Override
        public boolean read(ByteBuffer to) throws IOException {
            if (arrived.isEmpty() && !connection.isOpen()) {
                throw new EOFException();
            }
            int before = to.position();
            while (to.hasRemaining() && !arrived.isEmpty()) {
                var next = arrived.element();
                var bytes = new byte[Math.min(to.remaining(), next.remaining())];
                next.get(bytes);
                to.put(bytes);
                arrived.removeIf(buffer -> !buffer.hasRemaining());
            }
            return to.position() > before;
        }

        @Override
        public boolean write(ByteBuffer from) {
            var bytes = new byte[from.remaining()];
            from.get(bytes);
            written.writeBytes(bytes);
            var frame = ByteBuffer.wrap(written.toByteArray());
            if (frame.remaining() >= Integer.BYTES && frame.getInt() == frame.remaining()) {
                written.reset();
                send(frame.slice());
            }
            return bytes.length > 0;
        }

        private void send(ByteBuffer frame) {
            // The fingerprint of a run then shows a timestamp or an id that does not come from the seed.
            time.events().log("command: sends a frame with the hash " + frame.hashCode());
            var api = ApiKey.of(frame.getShort(0)).orElseThrow();
            short version = frame.getShort(Short.BYTES);
            var reader = new WireReader(frame);
            var header = RequestHeader.read(reader, api.requestHeaderVersion(version));
            var request = api.readRequest(reader, version);
            process.send(request, () -> {
                if (request instanceof ProduceRequest produce && produce.acks() == 0) {
                    connection.sendWithoutAnswer(request, version);
                } else {
                    connection.send(request, version, (response, failure) -> {
                        if (failure == null) {
                            receive(api, header, response);
                        }
                    });
                }
            });
        }

        private void receive(ApiKey api, RequestHeader asked, ApiMessage response) {
            short version = asked.requestApiVersion();
            var writer = new WireWriter();
            new ResponseHeader().correlationId(asked.correlationId()).write(writer, api.responseHeaderVersion(version));
            response.write(writer, version);
            arrived.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, writer.sizeBytes()));
            writer.chunks()
                    .forEach(chunk -> arrived.add(((Chunk.Bytes) chunk).buffer().slice()));
        }

        @Override
        public void watch(boolean toWrite) {
            // A write always takes all bytes.
        }

        @Override
        public void close() {
            if (links.remove(this) && connection != null) {
                time.events().afterMs(LINGER_MS, connection::end);
            }
        }
    }
}
