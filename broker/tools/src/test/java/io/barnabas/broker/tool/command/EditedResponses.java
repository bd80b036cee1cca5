package io.barnabas.broker.tool.command;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.broker.testing.RawClient;
import io.barnabas.harness.AcceptLoop;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ResponseHeader;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.WireWriter;

/** Connects commands to broker 1 through a proxy that changes its answers, to show a small disk or an older release. */
final class EditedResponses extends ClientPlatform implements AutoCloseable {
    private final HostPort address = new HostPort("127.0.0.1", FreePorts.take(1).get(0));
    private final int brokerPort;
    private final Consumer<ApiMessage> edit;
    private final AcceptLoop server;
    private Duration ahead = Duration.ZERO;

    <R> EditedResponses(int brokerPort, Class<R> type, Consumer<R> change) throws IOException {
        this.brokerPort = brokerPort;
        edit = response ->
                Optional.of(response).filter(type::isInstance).map(type::cast).ifPresent(change);
        server = new AcceptLoop(
                new InetSocketAddress(address.host(), address.port()),
                client -> new Thread(() -> serve(client), "edited-responses").start());
    }

    private void serve(Socket client) {
        try (client;
                var broker = new RawClient(brokerPort)) {
            var in = new DataInputStream(client.getInputStream());
            while (true) {
                byte[] response = answer(broker, in.readNBytes(in.readInt()));
                client.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + response.length)
                                .putInt(response.length)
                                .put(response)
                                .array());
            }
        } catch (IOException e) {
            // The command has ended.
        }
    }

    private byte[] answer(RawClient broker, byte[] request) throws IOException {
        var header = ByteBuffer.wrap(request);
        var api = ApiKey.of(header.getShort()).orElseThrow();
        short version = header.getShort();
        int id = header.getInt();
        broker.sendFrame(request);
        var response = broker.receive(api, version, id, ApiMessage.class);
        edit.accept(response);

        var writer = new WireWriter();
        new ResponseHeader().correlationId(id).write(writer, api.responseHeaderVersion(version));
        response.write(writer, version);
        return writer.toByteArray();
    }

    /** Also sets the clock of the following commands ahead. */
    EditedResponses ahead(Duration time) {
        ahead = time;
        return this;
    }

    @Override
    protected ClientClock clock(BooleanSupplier interrupted, IntConsumer idle) {
        return new ClockAheadPlatform(ahead).clock(interrupted, idle);
    }

    @Override
    public Client connect(List<HostPort> bootstrap, String clientId, Client.Limits limits, ClientSecurity security) {
        var client = super.connect(List.of(address), clientId, limits, security);
        client.useAddress(1, address);
        return client;
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
