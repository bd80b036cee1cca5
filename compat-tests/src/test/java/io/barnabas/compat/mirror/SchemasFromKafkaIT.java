package io.barnabas.compat.mirror;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.schema.SchemaType;
import io.barnabas.broker.testing.ForeignRegistry;
import io.barnabas.broker.testing.KnownSchemas;
import io.barnabas.broker.tool.MigrationTool;
import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.cluster.Product;
import io.barnabas.compat.releases.Build;
import io.barnabas.compat.schemas.ClientDriver;
import io.barnabas.compat.schemas.OrderSchemas;
import io.barnabas.compat.schemas.StockClient;
import io.barnabas.harness.FreePorts;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Schemas come from Apache Kafka by a migration, return, and come again by an adoption of that node. */
@Tag("long")
@Tag("suite-schemas")
class SchemasFromKafkaIT {
    @Test
    void idsTextsAndGuidsStayOnEveryWay(@TempDir Path home) throws Exception {
        var known = new KnownSchemas();
        var url = "http://127.0.0.1:" + FreePorts.take(1).get(0);

        var written = new LinkedHashMap<OrderSchemas, ClientDriver.SerializedValue>();
        try (var client = StockClient.CONFLUENT_JS.start(home);
                var kafka = ChildBroker.startedForLittleWork(Product.APACHE_KAFKA, home.resolve("source"), Map.of())) {
            var foreign = new ForeignRegistry(kafka.bootstrapServers(), known).create();
            try (var clusters = TwoClusters.withTarget(
                    new Side(List.of(), kafka.bootstrapServers(), Map.of()), home, 1, Map.of())) {
                clusters.target().node(1).stop();
                startWithRegistry(clusters.target().node(1), url);
                clusters.succeed("mirror start --yes");
                clusters.succeed("mirror cut-over --writers-stopped --quiet-time 1 --yes");
                clusters.succeed("schema take-over --yes");
                for (var type : SchemaType.values()) {
                    var orders = new OrderSchemas(type, "orders" + type);
                    orders.registerWith(client.at(url));
                    written.put(orders, client.at(url).serialize(orders));
                }
                known.register(url, "Moved");
                known.assertServedBy(url);
                clusters.succeed("mirror verify --full");
                clusters.succeed("mirror back --yes");
            }
            foreign.register();
            kafka.stop();

            try (var adopted = kafka.as(Product.BARNABAS)) {
                var adoption = List.of("adopt", adopted.configFile().toString(), "--yes");
                assertEquals(0, MigrationTool.run(adoption, System.out, System.err));
                startWithRegistry(adopted, url);
                known.assertServedBy(url);
                KnownSchemas.assertReadOnly(url);
                try (var reader = StockClient.PYTHON.start(home)) {
                    for (var each : written.entrySet()) {
                        assertEquals(each.getKey().value(), reader.at(url).deserialize(each.getValue()));
                    }
                }
            }
        }
    }

    /** Only the distribution has the libraries for schemas. */
    private static void startWithRegistry(ChildBroker node, String url) throws IOException {
        node.install(Build.in(Build.SOURCES).distribution());
        node.configure(Map.of(KnownSchemas.LISTENERS, url));
        node.start();
        Wait.until("the registry listens", Side.PATIENCE, () -> {
            try (var socket =
                    new Socket(InetAddress.getLoopbackAddress(), URI.create(url).getPort())) {
                return socket.isConnected();
            } catch (IOException notYet) {
                return false;
            }
        });
    }
}
