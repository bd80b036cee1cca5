package io.barnabas.compat.operation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

import io.barnabas.broker.tool.security.ClientFile;
import io.barnabas.harness.TestProcesses;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;

/**
 * A Kafka Streams application with exactly-once. It counts the orders of each product, through a repartition topic and a
 * state store. Each order gives one result, which has the count and that order.
 */
public final class ShopApplication implements AutoCloseable {
    static final String ID = "shop";
    static final String OUTPUT = "totals";

    private final Process process;

    /** It has a JVM of its own, because an instance cannot be closed in time once its cluster is gone. */
    ShopApplication(Path clientFile, Path folder, String groupProtocol) throws IOException {
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ShopApplication.class.getName(),
                clientFile.toString(),
                folder.toString(),
                groupProtocol);
        process = TestProcesses.start(command.redirectErrorStream(true)
                .redirectOutput(Path.of(folder + ".log").toFile()));
    }

    public static void main(String[] arguments) throws IOException {
        var builder = new StreamsBuilder();
        builder.<String, String>stream(OrderLoad.TOPIC)
                .groupBy((key, order) -> product(order), Grouped.as("products"))
                .aggregate(
                        () -> "0 none",
                        (product, order, last) -> (count(last) + 1) + " " + order,
                        Materialized.as("counts"))
                .toStream()
                .to(OUTPUT);
        var settings = new Properties();
        settings.putAll(ClientFile.properties(arguments[0]));
        settings.putAll(Map.of(
                StreamsConfig.APPLICATION_ID_CONFIG,
                ID,
                StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                StreamsConfig.EXACTLY_ONCE_V2,
                StreamsConfig.STATE_DIR_CONFIG,
                arguments[1],
                StreamsConfig.GROUP_PROTOCOL_CONFIG,
                arguments[2],
                StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG,
                Serdes.StringSerde.class,
                StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG,
                Serdes.StringSerde.class,
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                InMemoryDslStoreSuppliers.class,
                StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
                0,
                StreamsConfig.REPARTITION_PURGE_INTERVAL_MS_CONFIG,
                100));
        new KafkaStreams(builder.build(), settings).start();
    }

    static String product(String order) {
        return "product " + order.charAt(order.length() - 1);
    }

    static long count(String result) {
        return Long.parseLong(result.substring(0, result.indexOf(' ')));
    }

    static String lastOrder(String result) {
        return result.substring(result.indexOf(' ') + 1);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
