package io.barnabas.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.Broker;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.protocol.NativeLibraries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker in this JVM, on a free port of the loopback address, with its data in a temporary folder. {@link #close}
 * ends its threads and deletes the folder. It never ends the process, and it installs no signal handlers or log
 * handlers.
 */
public final class Barnabas implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Barnabas.class);

    private final Path folder;
    private final Broker broker;

    private Barnabas(Map<String, String> config) throws IOException {
        QuietLogs.start();
        NativeLibraries.findPlace(List.of());
        folder = Files.createTempDirectory("barnabas-");
        try {
            broker = Broker.start(BrokerConfig.of(completed(config)), this::giveUp);
        } catch (RuntimeException | Error e) {
            delete(folder);
            throw e;
        }
    }

    /** Returns once clients are served. */
    public static Barnabas start() {
        return start(Map.of());
    }

    /**
     * Returns once clients are served.
     *
     * @param config keys of a Kafka server.properties
     */
    public static Barnabas start(Map<String, String> config) {
        try {
            return new Barnabas(config);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<String, String> completed(Map<String, String> config) {
        var all = new LinkedHashMap<String, String>();
        all.put("process.roles", "broker,controller");
        all.put("node.id", "1");
        all.put("controller.quorum.voters", "1@127.0.0.1:0");
        all.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0");
        all.put("controller.listener.names", "CONTROLLER");
        all.put("admin.listeners", "");
        all.put("log.dirs", folder.toString());
        // A single node can hold only one replica. Groups and transactions in tests need only one coordinator, and
        // groups
        // no delay before the first rebalance.
        all.put("offsets.topic.replication.factor", "1");
        all.put("offsets.topic.num.partitions", "1");
        all.put("transaction.state.log.replication.factor", "1");
        all.put("transaction.state.log.min.isr", "1");
        all.put("transaction.state.log.num.partitions", "1");
        all.put("group.initial.rebalance.delay.ms", "0");
        all.putAll(config);
        return all;
    }

    /** The {@code bootstrap.servers} for clients. */
    public String bootstrapServers() {
        return "127.0.0.1:" + broker.port("PLAINTEXT");
    }

    /**
     * Closes the broker after a fatal error. It uses a new thread, because {@link Broker#close} waits for the broker's
     * thread that calls this method.
     */
    private void giveUp() {
        LOG.error("The broker of this test cannot go on, see above: it is closed, and clients cannot connect any more");
        new Thread(broker::close, "barnabas-gives-up").start();
    }

    @Override
    public void close() {
        broker.close();
        deleteFolder();
    }

    void deleteFolder() {
        delete(folder);
    }

    private static void delete(Path folder) {
        if (!Files.exists(folder)) {
            return;
        }
        try (var found = Files.walk(folder)) {
            for (var path : found.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            LOG.warn("The folder {} of a test's broker could not be deleted", folder, e);
        }
    }
}
