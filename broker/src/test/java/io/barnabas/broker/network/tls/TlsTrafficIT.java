package io.barnabas.broker.network.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.network.tls.TlsServer.Engine;
import io.barnabas.broker.testing.TestAuthority;
import io.barnabas.broker.testing.TestAuthority.Format;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.FetchRequest;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.MetadataRequest;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.Chunk;
import io.barnabas.protocol.wire.FileSource;
import io.barnabas.protocol.wire.RecordBytes;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Sends ranges of files over TLS, and checks the bytes, the leases and the memory. */
@Tag("slow")
class TlsTrafficIT {
    private static final int FILE_BYTES = 1 << 20;
    /** Two chunks of the pool. */
    private static final long MAX_BUFFER_BYTES = 8 << 20;

    private final byte[] content = new byte[FILE_BYTES];
    private final AtomicInteger leases = new AtomicInteger();
    private Map<String, String> settings;
    private FileChannel file;

    @BeforeEach
    void write(@TempDir Path folder) throws IOException {
        settings = new TestAuthority(folder).node("CN=node").settings(Format.INLINE);
        new Random(1).nextBytes(content);
        file = FileChannel.open(
                Files.write(folder.resolve("log"), content), StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    @AfterEach
    void releasesEveryLease() throws IOException {
        file.close();
        assertEquals(0, leases.get());
    }

    private Chunk lease(int position, int bytes) {
        leases.incrementAndGet();
        var source = new FileSource() {
            @Override
            public FileChannel channel() {
                return file;
            }

            @Override
            public void release() {
                leases.decrementAndGet();
            }
        };
        return new Chunk.FileRange(source, position, bytes);
    }

    private static CompletableFuture<ApiMessage> response(List<Chunk> chunks) {
        var partition = new FetchResponse.PartitionData().records(RecordBytes.of(chunks));
        var topic = new FetchResponse.FetchableTopicResponse().topic("t").partitions(List.of(partition));
        return CompletableFuture.completedFuture(new FetchResponse().responses(List.of(topic)));
    }

    private CompletableFuture<ApiMessage> wholeFile(int times) {
        var chunks = new ArrayList<Chunk>();
        for (int i = 0; i < times; i++) {
            chunks.add(lease(0, FILE_BYTES));
        }
        return response(chunks);
    }

    private static ByteBuffer records(TlsClient client) throws IOException {
        return ((FetchResponse) client.receive(ApiKey.FETCH))
                .responses()
                .get(0)
                .partitions()
                .get(0)
                .records()
                .buffer();
    }

    @ParameterizedTest
    @EnumSource
    void rangesAndBuffersOfAnySizeArriveInOrder(Engine engine) throws Exception {
        var random = new Random(2);
        try (var server = new TlsServer(settings, engine.settings);
                var client = new TlsClient(server.port, settings)) {
            for (int round = 0; round < 8; round++) {
                var chunks = new ArrayList<Chunk>();
                int end = 0;
                for (int bytes = 1; end + bytes <= FILE_BYTES; bytes = 1 + random.nextInt(1 << random.nextInt(20))) {
                    chunks.add(
                            random.nextBoolean()
                                    ? lease(end, bytes)
                                    : new Chunk.Bytes(ByteBuffer.wrap(content, end, bytes)));
                    end += bytes;
                }
                server.fetches = () -> response(chunks);
                client.send(new FetchRequest());
                client.send(new MetadataRequest());
                assertEquals(ByteBuffer.wrap(content, 0, end), records(client));
                client.receive(ApiKey.METADATA);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void largeFetchesOfSlowClientsNeedLittleMemory(Engine engine) throws Exception {
        int times = 40;
        var begun = new AtomicInteger();
        var clients = new ArrayList<TlsClient>();
        try (var server = new TlsServer(settings, engine.settings)) {
            server.fetches = () -> {
                begun.incrementAndGet();
                return wholeFile(times);
            };
            for (int i = 0; i < 8; i++) {
                clients.add(new TlsClient(server.port, settings));
                clients.get(i).send(new FetchRequest());
            }
            Wait.until(() -> begun.get() == clients.size());
            var records = records(clients.get(0));
            assertEquals(times * FILE_BYTES, records.remaining());
            for (int i = 0; i < times; i++) {
                assertEquals(ByteBuffer.wrap(content), records.slice(records.position() + i * FILE_BYTES, FILE_BYTES));
            }
            assertTrue(server.bufferBytes() <= MAX_BUFFER_BYTES, server.bufferBytes() + " bytes");
            assertTrue(leases.get() > 0, "The other responses wait in the file");
            for (var client : clients) {
                client.socket.setSoLinger(true, 0);
                client.close();
            }
            Wait.until(() -> leases.get() == 0);
        }
    }

    @Test
    void aStopDoesNotWaitForAClientThatDoesNotRead() throws Exception {
        var server = new TlsServer(settings);
        try (var client = new TlsClient(server.port, settings);
                server) {
            server.fetches = () -> wholeFile(200);
            client.send(new FetchRequest());
            assertTrue(client.socket.getInputStream().read() >= 0);
        }
    }

    @Test
    void theNextRequestWaitsWhileAResponseInMemoryIsUnread() throws Exception {
        var begun = new AtomicInteger();
        try (var server = new TlsServer(settings);
                var client = new TlsClient(server.port, settings)) {
            server.fetches = () -> {
                begun.incrementAndGet();
                return response(Collections.nCopies(40, new Chunk.Bytes(ByteBuffer.wrap(content))));
            };
            byte[] fetch = TlsClient.frame(new FetchRequest());
            client.socket
                    .getOutputStream()
                    .write(ByteBuffer.allocate(2 * fetch.length)
                            .put(fetch)
                            .put(fetch)
                            .array());
            assertTrue(client.socket.getInputStream().read() >= 0);
            assertEquals(1, begun.get());
        }
    }

    @Test
    void aTruncatedFileClosesTheConnection() throws Exception {
        file.truncate(FILE_BYTES / 2);
        try (var server = new TlsServer(settings);
                var client = new TlsClient(server.port, settings)) {
            server.fetches = () -> wholeFile(2);
            client.send(new FetchRequest());
            assertThrows(IOException.class, () -> records(client));
            Wait.until(() -> leases.get() == 0);
        }
    }

    /** With a client certificate, the first requests arrive while the handshake is still checked. */
    @ParameterizedTest
    @EnumSource
    void nothingIsReadWhileARequestWaits(Engine engine) throws Exception {
        int count = 2_000;
        var large = new MetadataRequest()
                .topics(List.of(new MetadataRequest.MetadataRequestTopic().name("x".repeat(30_000))));
        var held = new CompletableFuture<ApiMessage>();
        try (var server = new TlsServer(settings, engine.settings, Map.of("ssl.client.auth", "required"));
                var client = new TlsClient(server.port, settings)) {
            server.fetches = () -> held;
            var sent = new AtomicInteger();
            var sending = new CompletableFuture<Void>();
            new Thread(() -> {
                        try {
                            client.send(new FetchRequest());
                            for (; sent.get() < count; sent.incrementAndGet()) {
                                client.send(large);
                            }
                            sending.complete(null);
                        } catch (IOException e) {
                            sending.completeExceptionally(e);
                        }
                    })
                    .start();
            for (int before = -1; before != sent.get() || before == 0; ) {
                before = sent.get();
                assertThrows(TimeoutException.class, () -> sending.get(200, TimeUnit.MILLISECONDS));
            }
            assertTrue(server.bufferBytes() <= MAX_BUFFER_BYTES, server.bufferBytes() + " bytes");
            held.complete(new FetchResponse());
            client.receive(ApiKey.FETCH);
            for (int i = 0; i < count; i++) {
                client.receive(ApiKey.METADATA);
            }
            sending.join();
        }
    }
}
