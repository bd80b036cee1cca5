package io.barnabas.compat.mirror;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.barnabas.broker.client.connection.HostPort;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A whole migration from an Apache Kafka behind a {@link LimitedSourceProxy}, and back at the third attempt. */
@Tag("long")
@Tag("suite-migration-faults")
class LimitedSourceIT {
    private static final String CUT_OVER = "mirror cut-over --writers-stopped --quiet-time 1 --yes";
    private static final String LONG_NAME = "n".repeat(249);

    private TwoClusters clusters;
    private Side source;
    private Side target;

    @Test
    void movesThereAndBack(@TempDir Path home) throws Exception {
        try (var both = TwoClusters.started(home, 1, Map.of(), 1, Map.of());
                var proxy = new LimitedSourceProxy(
                        HostPort.parse(both.source().servers()).port())) {
            clusters = both;
            source = both.source();
            target = both.target();
            var receipts = Receipts.ofNew(source, "orders");
            source.createTopic("accounts", 1, Map.of("cleanup.policy", "compact"));
            source.createTopic("_redpanda.audit_log", 1, Map.of());
            source.createTopic(LONG_NAME, 1, Map.of());
            startDuringATransaction(proxy);
            cutOver(receipts);
            goBack(receipts, proxy);
            assertEquals(List.of(), proxy.violations);
        }
    }

    private void startDuringATransaction(LimitedSourceProxy proxy) throws Exception {
        try (var producer = source.producer(Map.of("transactional.id", "t", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("accounts", "alice", "aborted")).get();
            var report = clusters.succeed("assess --from " + proxy.address()).out();
            assertTrue(report.contains("redpanda.remote.write is left out"), report);
            assertTrue(report.lines().findFirst().orElseThrow().length() < LONG_NAME.length(), report);
            clusters.succeed("mirror start --yes --accept unknown-permissions --from " + proxy.address());
            clusters.awaitCopy("accounts");
            clusters.succeed("mirror verify --full");
            var fenced = clusters.run("mirror cut-over --fence acl");
            assertTrue(fenced.status() == 1 && fenced.err().contains("--writers-stopped"), fenced::toString);
            producer.abortTransaction();
        }
        assertEquals(
                Set.of("orders", "accounts", LONG_NAME),
                target.admin().listTopics().names().get());
    }

    private void cutOver(Receipts receipts) throws Exception {
        // The new leader must compare its last epoch with the source.
        target.node(1).stop();
        receipts.writeAndCommit(source);
        source.write("accounts", 0, 3);
        target.node(1).start();
        clusters.awaitCopy("orders");
        clusters.succeed("mirror sync");
        var member = Fenceable.member(source, "orders");
        try (member) {
            var refused = clusters.run(CUT_OVER + " --timeout 3");
            assertTrue(refused.status() == 1 && refused.err().contains("of-orders"), refused::toString);
        }
        clusters.succeed(CUT_OVER);
        receipts.assertServedBy(target);
        assertEquals(source.read("accounts", true), target.read("accounts", true));
    }

    private void failToGoBack(Receipts receipts) throws Exception {
        var failed = clusters.run("mirror back --quiet-time 1 --yes");
        assertTrue(failed.status() == 1 && failed.err().contains("can go on here"), failed::toString);
        for (var line : List.of("status", "verify --full", "fetch-late --yes", "finish")) {
            clusters.succeed("mirror " + line);
        }
        receipts.assertServedBy(target);
    }

    private void goBack(Receipts receipts, LimitedSourceProxy proxy) throws Exception {
        receipts.writeAndCommit(target);
        proxy.writesLeft.set(1);
        failToGoBack(receipts);
        assertEquals(Map.of(0, 4L, 1, 2L, 2, 2L), source.ends("orders"));

        proxy.writesLeft.set(Integer.MAX_VALUE);
        proxy.failsCommits = true;
        failToGoBack(receipts);
        assertEquals(target.committed(Receipts.GROUP), source.committed(Receipts.GROUP));

        proxy.failsCommits = false;
        receipts.writeAndCommit(target);
        clusters.succeed("mirror back --quiet-time 1 --yes");
        receipts.assertServedBy(source);
        clusters.succeed("topic delete .* --yes");
        clusters.succeed("mirror finish --yes");
    }
}
