package io.barnabas.broker.tool.command;

import java.nio.file.Files;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.tier.TieredTopics;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.broker.tool.command.BackedUpCluster.TIERED;
import static io.barnabas.broker.tool.command.BackedUpCluster.assertHas;
import static io.barnabas.broker.tool.command.BackedUpCluster.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** The commands with a second store, and with a store that takes no uploads. */
@Tag("slow")
class BackupStoresIT extends OnOneStore {
    @Test
    void stagingGetsAllButOneTopicFromTheStoreOfProduction() throws Exception {
        var production = start("production");
        for (var topic : List.of("orders", "customers")) {
            production.topics().create(topic, TIERED);
            production.topics().write(topic, 0, 10, 10);
            production.node().commit("shop", topic, new OffsetAndMetadata(7));
        }
        production.node().done("config set group queue share.record.lock.duration.ms=20000");
        var backup = production.backUp();
        stop(production);
        var source = BackedUpCluster.store(home);
        var objects = TieredTopics.objects(source);

        var staging = start(
                "staging", "remote.store.url", "file:" + home.resolve("own"), "remote.restore.url", "file:" + source);
        assertHas(staging.node().done("backup --list"), backup);
        staging.node().refuses("restore --yes --exclude costumers", "that the backup lacks: costumers");
        assertHas(staging.node().done("restore --yes --exclude customers"), "excluded: customers");

        assertEquals(objects, TieredTopics.objects(source));
        Files.move(source, home.resolve("gone"));
        assertEquals(Set.of("orders"), staging.topicNames());
        assertEquals(numbers(0, 10), staging.topics().keys("orders"));
        assertEquals(7, staging.node().committed("shop", "orders").offset());
        assertNull(staging.node().committed("shop", "customers"));
        assertHas(staging.node().done("config show group queue"), "20000");
        // Its own backups do not depend on the other store.
        staging.backUp();
    }

    @Test
    void theListFailsUntilTheStoreTakesUploadsAgain() throws Exception {
        var cluster = start("one");
        cluster.topics().create("orders", TIERED);
        cluster.topics().write("orders", 0, 10, 10);
        cluster.backUp();
        var store = BackedUpCluster.store(home);
        var mark = store.resolve(store.relativize(parts("one").get(0)).subpath(0, 2))
                .resolve("mark");

        var obstacle = Files.createFile(mark.resolveSibling("probes"));
        cluster.node().refuses("backup --list", "could not write its probe");
        Files.delete(obstacle);
        Files.delete(mark);
        cluster.node().refuses("backup --list", "create an empty object with that key");
        Files.createFile(mark);

        cluster.node().done("backup --list");
        cluster.topics().write("orders", 10, 20, 10);
        cluster.backUp();
    }
}
