package io.barnabas.compat.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs Apache Kafka and another product with the same settings. Requests are sent to both at the same time, so that a
 * test waits only once for a timeout. {@code -Dpeer=APACHE_KAFKA} compares Kafka with itself.
 */
public final class BrokerPair implements AutoCloseable {
    private static final Executor THREADS = task -> new Thread(task, "broker-pair").start();

    private final ChildCluster kafka;
    private final ChildCluster peer;

    private BrokerPair(ChildCluster kafka, ChildCluster peer) {
        this.kafka = kafka;
        this.peer = peer;
    }

    public static BrokerPair started(Path home, Map<String, String> settings) {
        return started(home, SetUp.ONE_NODE, settings);
    }

    public static BrokerPair started(Path home, SetUp setUp, Map<String, String> settings) {
        return started(home, setUp, settings, Extras.NONE);
    }

    public static BrokerPair started(Path home, SetUp setUp, Map<String, String> settings, Extras extras) {
        var product = Product.valueOf(System.getProperty("peer", "BARNABAS"));
        var theirs = CompletableFuture.supplyAsync(
                () -> started(Product.APACHE_KAFKA, home.resolve("kafka"), setUp, settings, extras), THREADS);
        ChildCluster ours;
        try {
            ours = started(product, home.resolve("peer"), setUp, settings, extras);
        } catch (RuntimeException e) {
            theirs.join().close();
            throw e;
        }
        try {
            return new BrokerPair(theirs.join(), ours);
        } catch (CompletionException e) {
            ours.close();
            throw e;
        }
    }

    private static ChildCluster started(
            Product product, Path home, SetUp setUp, Map<String, String> settings, Extras extras) {
        try {
            return ChildCluster.started(setUp.prepare(product, home, ChildBroker.keepingOldRecords(settings), extras));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the results of Kafka and of the other product, in this order. */
    public <T> List<T> both(Function<ChildBroker, T> question) {
        var theirs = CompletableFuture.supplyAsync(() -> question.apply(kafka()), THREADS);
        T ours = question.apply(peer());
        return List.of(theirs.join(), ours);
    }

    public ChildBroker kafka() {
        return kafka.node(1);
    }

    public ChildBroker peer() {
        return peer.node(1);
    }

    @Override
    public void close() {
        Stream.of(kafka, peer).forEach(ChildCluster::close);
    }
}
