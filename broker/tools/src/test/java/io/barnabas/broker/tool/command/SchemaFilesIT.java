package io.barnabas.broker.tool.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

import com.sun.net.httpserver.HttpServer;
import io.barnabas.broker.tier.TieredTopics;
import io.barnabas.broker.tool.command.MirrorPair.End;
import io.barnabas.storage.testing.Wait;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** {@code produce} and {@code consume} with schemas from files, and {@code consume --last}. */
@Tag("slow")
class SchemaFilesIT {
    private static final String ORDER = "{\"id\":9007199254740993,\"customer\":{\"name\":\"Ada\"}}";

    @TempDir
    static Path home;

    private static End node;
    private static TieredTopics topics;

    @BeforeAll
    static void start() throws Exception {
        node = End.start(home.resolve("logs"), MirrorPair.SOURCE_ID, Map.of());
        topics = new TieredTopics(node.servers());
    }

    @AfterAll
    static void stop() {
        topics.close();
        node.close();
    }

    private static Path file(String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        return Files.writeString(home.resolve(name), text);
    }

    private static String avro() throws IOException {
        return " --avro-schema " + file("order.avsc", """
                {"type":"record","name":"Order","fields":[{"name":"id","type":"long"},
                 {"name":"customer","type":{"type":"record","name":"Customer","fields":[{"name":"name","type":"string"}]}}]}""");
    }

    @Test
    void linesComeBackThroughAvroAndProtobuf() throws Exception {
        file("shop/customer.proto", "syntax = \"proto3\"; package shop; message Customer { string name = 1; }");
        var proto = " --message Order --proto " + file("shop/order.proto", """
                syntax = "proto3";
                package shop;
                import "shop/customer.proto";
                message Other {}
                message Order { int64 id = 1; Customer customer = 2; }""");
        var lines = file("orders.json", ORDER + "\r\n\nnull\n");
        for (var schema : Map.of("avro", avro(), "proto", proto).entrySet()) {
            node.done("produce " + schema.getKey() + " " + lines + schema.getValue());
            assertEquals(
                    ORDER + "\nnull\n",
                    node.run("consume " + schema.getKey() + schema.getValue()).out());
            assertHas(node.done("consume --json " + schema.getKey() + schema.getValue()), "\"value\":" + ORDER);
        }
    }

    @Test
    void aSetOfDescriptorsStandsForItsText() throws Exception {
        var text = file("stock.proto", "\nedition = \"2023\"; message Stock { int32 count = 1; }");
        // From protoc --descriptor_set_out.
        var set = Files.write(
                home.resolve("stock.pb"),
                Base64.getDecoder()
                        .decode("CjUKB3MucHJvdG8iHQoFU3RvY2sSFAoFY291bnQYASABKAVSBWNvdW50YghlZGl0aW9uc3DoBw=="));
        var lines = "{\"count\":0}\n{}\n";
        node.done("produce stock " + file("stock.json", lines) + " --proto " + set);
        assertEquals(lines, node.run("consume stock --proto " + text).out());
    }

    @Test
    void anAvroSchemaMayHaveSeveralFilesInAnyOrder() throws Exception {
        var order = " --avro-schema " + file("Purchase.avsc", """
                {"type":"record","name":"shop.Order","fields":[{"name":"id","type":"long"},{"name":"customer","type":["null","Customer"]}]}""");
        var customer = " --avro-schema " + file("Customer.avsc", """
                {"type":"record","name":"shop.Customer","fields":[{"name":"name","type":"Name"}]}""");
        var name = " --avro-schema " + file("Name.avsc", """
                {"type":"enum","name":"shop.Name","symbols":["Ada"]}""");
        node.done("produce split " + file("split.json", ORDER) + order + customer + name);
        assertEquals(
                ORDER + "\n",
                node.run("consume split" + customer + order + name).out());
        node.refuses("consume split" + order, "shop.Customer. Add its file with another --avro-schema.");
        node.refuses("consume split" + name + avro(), "None of these files uses all the others");
    }

    @Test
    void standardJsonPassesWithItsOption() throws Exception {
        topics.create("amounts", Map.of());
        var schema = " --avro-schema " + file("amount.avsc", """
                ["null",{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}]""");
        var line = "{\"bytes\":\"09\"}\n";
        var produce = "produce amounts " + file("amounts.json", line) + schema;
        node.refuses(produce, "Give --json-form plain or --json-form standard.");
        node.refuses(produce + " --json-form avro", "plain or standard, not avro");
        node.done(produce + " --json-form standard");
        assertEquals("123.45\n", node.run("consume amounts" + schema).out());
        assertEquals(
                line, node.run("consume amounts --json-form standard" + schema).out());
    }

    @Test
    void aFileWithAWrongLineIsNotWrittenAtAll() throws Exception {
        topics.create("wrong", Map.of());
        var lines = file("wrong.json", ORDER + "\n" + ORDER.replace("\"Ada\"", "7") + "\n");
        node.refuses("produce wrong " + lines + avro(), "Line 2: The field customer.name must be a string, not 7.");
        assertEquals(List.of(), topics.keys("wrong"));
    }

    @Test
    void whatIsNotDecodedIsPrintedWithItsReasonOrItsId() throws Exception {
        var framed = "\0\0\0\0*text";
        node.write("framed", framed + "\n");

        var plain = node.run("consume framed");
        assertEquals(List.of(0, framed + "\n"), List.of(plain.code(), plain.out()));
        assertHas(plain.err(), "schema id 42");
        var decoded = node.run("consume framed" + avro());
        assertEquals(List.of(2, framed + "\n"), List.of(decoded.code(), decoded.out()));
        assertHas(decoded.err(), "offset 0 of framed-0 is not decoded. The data does not fit");
    }

    /** The id 0 is the byte with which a schema id begins, and the rest is an order too. */
    @Test
    void aValueWithTwoReadingsIsNotGuessed() throws Exception {
        var order = "{\"id\":0,\"customer\":{\"name\":\"Good morning everyone\"}}\n";
        node.done("produce twice " + file("twice.json", order) + avro());

        var unsure = node.run("consume twice" + avro());
        assertEquals(2, unsure.code(), unsure.out());
        assertHas(unsure.err(), "offset 0 of twice-0 is not decoded", "--no-schema-id");
        var told = node.run("consume twice --no-schema-id" + avro());
        assertEquals(List.of(0, order), List.of(told.code(), told.out()));
        node.refuses("consume twice --no-schema-id", "needs --avro-schema or --proto");
    }

    @Test
    void aMessageWithoutItsPathIsReadByItsName() throws Exception {
        byte[] answer = """
                {"id":7,"schemaType":"PROTOBUF","schema":"message A { optional int32 a=1; } message B { optional int32 b=1; }"}""".getBytes(UTF_8);
        var registry = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        registry.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        registry.start();
        try {
            var options = " --message B --schema-registry http://127.0.0.1:"
                    + registry.getAddress().getPort();
            node.done("produce pathless --no-message-path " + file("b.json", "{\"b\":1}") + options);
            assertEquals("{\"b\":1}\n", node.run("consume pathless" + options).out());
        } finally {
            registry.stop(0);
        }
    }

    /** The record has the size of a long. */
    @Test
    void aGroupDoesNotPassARecordWhileTheRegistryIsDown() throws Exception {
        node.write("small", "plain\n\0\0\0\0*abc\n");
        int port;
        try (var closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = closed.getLocalPort();
        }

        var down = node.run("consume small --group readers --schema-registry http://127.0.0.1:" + port);
        assertEquals(List.of(2, "plain\n"), List.of(down.code(), down.out()));
        assertHas(down.err(), "offset 1 of small-0 is not decoded", "The group stops");
        assertEquals(1, node.committed("readers", "small").offset());
    }

    @Test
    void theNewestRecordsAreThoseOfAllPartitionsBehindMarkersAndAbortedRecords() throws Exception {
        topics.create(new NewTopic("newest", 3, (short) 1));
        long nowMs = System.currentTimeMillis();
        try (var producer = topics.producer("transactional.id", "newest")) {
            producer.initTransactions();
            for (int i = 0; i < 10; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("newest", i % 2, nowMs + i, null, Integer.toString(i)))
                        .get();
                if (i < 7) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        assertEquals("7\n8\n9\n", node.run("consume newest --last 3").out());
        Wait.until(() -> node.run("consume newest --last 3 --committed").out().equals("4\n5\n6\n"));
        assertEquals("6\n8\n", node.run("consume newest --last 2 --partition 0").out());
        assertEquals(10, node.run("consume newest --last 50").out().lines().count());
        node.refuses("consume newest --last 3 --from end", "neither --from nor --group");
    }
}
