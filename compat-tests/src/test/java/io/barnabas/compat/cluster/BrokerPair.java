package io.barnabas.compat.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs Apache Kafka and another product with the same settings. Requests are sent to both at the same time, so that a
 * test waits only once for a timeout. Kafka is left out if its {@link KafkaAnswers} are replayed. {@code
 * -Dpeer=APACHE_KAFKA} compares Kafka with itself.
 */
public final class BrokerPair implements AutoCloseable {
    public static final Product PEER = Product.valueOf(System.getProperty("peer", "BARNABAS"));

    private static final Executor THREADS = task -> new Thread(task, "broker-pair").start();

    private final KafkaAnswers answers;
    /** Null if it is left out. */
    private final ChildCluster kafka;

    private final ChildCluster peer;

    private BrokerPair(KafkaAnswers answers, ChildCluster kafka, ChildCluster peer) {
        this.answers = answers;
        this.kafka = kafka;
        this.peer = peer;
    }

    public static BrokerPair started(Path home, Map<String, String> settings) {
        return started(home, SetUp.ONE_NODE, settings, Extras.NONE);
    }

    public static BrokerPair started(Path home, SetUp setUp, Map<String, String> settings, Extras extras) {
        return started(KafkaAnswers.NOT_RECORDED, home, setUp, settings, extras);
    }

    public static BrokerPair started(KafkaAnswers answers, Path home, Map<String, String> settings) {
        return started(answers, home, SetUp.ONE_NODE, settings, Extras.NONE);
    }

    public static BrokerPair started(
            KafkaAnswers answers, Path home, SetUp setUp, Map<String, String> settings, Extras extras) {
        if (!answers.needsKafka()) {
            return new BrokerPair(answers, null, started(PEER, home.resolve("peer"), setUp, settings, extras));
        }
        var theirs = CompletableFuture.supplyAsync(
                () -> started(Product.APACHE_KAFKA, home.resolve("kafka"), setUp, settings, extras), THREADS);
        ChildCluster ours;
        try {
            ours = started(PEER, home.resolve("peer"), setUp, settings, extras);
        } catch (RuntimeException e) {
            theirs.join().close();
            throw e;
        }
        try {
            return new BrokerPair(answers, theirs.join(), ours);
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

    /** Runs a scenario whose results from Kafka may be replayed. */
    public KafkaAnswers.Both play(String scenario, Function<ChildBroker, List<String>> script) {
        var theirs = CompletableFuture.supplyAsync(() -> answers.get(scenario, () -> script.apply(kafka())), THREADS);
        var ours = script.apply(peer());
        return new KafkaAnswers.Both(theirs.join(), ours);
    }

    public KafkaAnswers answers() {
        return answers;
    }

    /** The other product, and before it Kafka if it runs. */
    public List<ChildBroker> running() {
        return kafka == null ? List.of(peer()) : List.of(kafka(), peer());
    }

    /** The results of the {@link #running} brokers. */
    public <T> List<T> each(Function<ChildBroker, T> question) {
        return kafka == null ? List.of(question.apply(peer())) : both(question);
    }

    public ChildBroker kafka() {
        return kafka.node(1);
    }

    public ChildBroker peer() {
        return peer.node(1);
    }

    @Override
    public void close() {
        Stream.of(kafka, peer).filter(Objects::nonNull).forEach(ChildCluster::close);
    }
}
