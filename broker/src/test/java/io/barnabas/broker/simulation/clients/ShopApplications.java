package io.barnabas.broker.simulation.clients;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.simulation.checkers.GroupHistory;
import io.barnabas.broker.simulation.checkers.Losses;
import io.barnabas.broker.simulation.checkers.TransactionHistory;
import io.barnabas.broker.simulation.checkers.WriteLedger;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedCluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * The applications whose work a backup must keep. One turns orders into invoices exactly once, and may purge its input
 * as Kafka Streams does. Another keeps long transactions open among the invoices. A source connector writes rows and
 * then its position to compacted topics. It also keeps bookmarks, which nothing shows to be positions.
 * Clicks expire within seconds.
 */
public final class ShopApplications {
    public static final String GROUP = "billing";

    private static final String POSITION_KEY = "[\"source\",{\"table\":\"rows\"}]";
    private static final long MAX_PAUSE_MS = 800;
    private static final long MAX_TRANSACTION_MS = 25_000;

    public final WriteLedger orders;
    public final WriteLedger invoices;
    public final WriteLedger rows;
    public final WriteLedger positions;
    public final WriteLedger bookmarks;
    public final WriteLedger clicks;

    private final SimulatedCluster cluster;
    private final EventQueue events;
    private final boolean purges;
    /** The group's offsets that its coordinator has shown, by their time. */
    private final NavigableMap<Long, Long> shownOffsets = new TreeMap<>(Map.of(0L, -1L));

    private boolean hasLostTransactions;
    private long nextOrder;
    private long serial;

    public ShopApplications(SimulatedCluster cluster) {
        this.cluster = cluster;
        events = cluster.events();
        purges = events.chance(0.5);
        var compacted = Map.of(
                "cleanup.policy",
                "compact",
                "min.cleanable.dirty.ratio",
                "0.01",
                "max.compaction.lag.ms",
                number(2_000, 20_000));
        orders = ledger("orders", Map.of());
        invoices = ledger("invoices", events.chance(0.5) ? Map.of() : Map.of("local.retention.bytes", number(1, 600)));
        rows = ledger("rows", compacted);
        positions = ledger("connect-offsets", compacted);
        bookmarks = ledger("bookmarks", events.chance(0.5) ? compacted : Map.of());
        clicks = ledger("clicks", Map.of("retention.ms", number(3_000, 12_000)));
        // Without its marker or its coordinator's state, a transaction may end either way, or never.
        whenDestroyed(Set.of(TransactionHistory.STATE_TOPIC, invoices.topic()), () -> {
            hasLostTransactions = true;
            invoices.forgetUnless(this::isSpared);
        });
        whenDestroyed(
                Set.of("__consumer_offsets", orders.topic()),
                () -> shownOffsets.tailMap(0L, false).clear());
    }

    /** The markers of a transaction are committed before its producer's next one ends. */
    private boolean isSpared(WriteLedger.Write write) {
        long finishedMs = invoices.writes().stream()
                .filter(next -> next.sentMs() > write.sentMs()
                        && (next.input() == WriteLedger.NO_INPUT) == (write.input() == WriteLedger.NO_INPUT))
                .mapToLong(WriteLedger.Write::acknowledgedMs)
                .min()
                .orElse(Long.MAX_VALUE);
        return !cluster.losses().excuse("transactions", touchesInvoices(write.sentMs(), finishedMs));
    }

    private boolean touchesInvoices(long fromMs, long toMs) {
        return cluster.losses()
                .touch(
                        Losses.inTopic(TransactionHistory.STATE_TOPIC).or(Losses.inTopic(invoices.topic())),
                        fromMs,
                        toMs);
    }

    private void whenDestroyed(Set<String> topics, Runnable action) {
        cluster.destroyed().listen(id -> topics.contains(id.topicPartition().topic()), offset -> action.run());
    }

    private WriteLedger ledger(String topic, Map<String, String> own) {
        var configs = new TreeMap<>(own);
        configs.put("remote.storage.enable", "true");
        configs.put("internal.segment.bytes", number(400, 2_000));
        return new WriteLedger(cluster, topic, configs);
    }

    private String number(long from, long to) {
        return Long.toString(events.between(from, to));
    }

    public List<WriteLedger> ledgers() {
        return List.of(orders, invoices, rows, positions, bookmarks, clicks);
    }

    public boolean hasLostTransactions() {
        return hasLostTransactions;
    }

    /** The offset that the group had certainly reached before this time, or −1. */
    public long offsetBefore(long timeMs) {
        return shownOffsets.lowerEntry(timeMs).getValue();
    }

    public static long positionIn(TopicClient.KeyValue record) {
        return Long.parseLong(record.value().replaceAll("\\D", ""));
    }

    public CompletableFuture<Void> run(BooleanSupplier until) {
        var shop = new RoutingClient(cluster, "shop");
        var connector = new RoutingClient(cluster, "connector");
        var billing = new RoutingClient(cluster, GROUP);
        var billingProducer = new TransactionClient(billing, GROUP);
        var sink = new RoutingClient(cluster, "sink");
        var sinkProducer = new TransactionClient(sink, "sink");
        return CompletableFuture.allOf(
                shop.watch(shop.repeat(until, MAX_PAUSE_MS, () -> sell(shop))),
                connector.watch(connector.repeat(until, MAX_PAUSE_MS, () -> copyRow(connector))),
                billing.watch(billing.repeat(until, MAX_PAUSE_MS / 2, () -> bill(billing, billingProducer))),
                sink.watch(sink.repeat(until, 0, () -> sink.pause(MAX_TRANSACTION_MS / 2)
                        .thenCompose(due -> invoice(sinkProducer, WriteLedger.NO_INPUT, () -> linger(sink, until))))));
    }

    private CompletableFuture<Void> linger(RoutingClient client, BooleanSupplier until) {
        long endMs = events.nowMs() + events.between(0, events.chance(0.5) ? MAX_TRANSACTION_MS : 2_000);
        return client.repeat(
                () -> events.nowMs() >= endMs || until.getAsBoolean(), MAX_PAUSE_MS, () -> completedFuture(null));
    }

    private CompletableFuture<Void> sell(RoutingClient client) {
        var key = "sale" + ++serial;
        return write(client, orders, key, "order", WriteLedger.NO_INPUT)
                .thenCompose(done -> write(client, clicks, key, "click", WriteLedger.NO_INPUT));
    }

    private CompletableFuture<Void> copyRow(RoutingClient client) {
        long row = ++serial;
        return write(client, rows, "row" + (events.chance(0.5) ? row : row % 3), "version" + row, row)
                .thenCompose(done -> write(client, bookmarks, "mark", "at" + (row + 1), WriteLedger.NO_INPUT))
                .thenCompose(done ->
                        write(client, positions, POSITION_KEY, "{\"next\":" + (row + 1) + "}", WriteLedger.NO_INPUT))
                // Bursts meet the cuts of backups more often.
                .thenCompose(done -> events.chance(0.6) ? copyRow(client) : completedFuture(null));
    }

    private CompletableFuture<Void> write(
            RoutingClient client, WriteLedger ledger, String key, String value, long input) {
        var record = new TopicClient.KeyValue(key, value);
        long sentMs = events.nowMs();
        ledger.allow(record);
        return new TopicClient(client, ledger.topic())
                .write(record)
                .thenAccept(offset -> ledger.acknowledged(offset, record, input, sentMs));
    }

    private CompletableFuture<?> bill(RoutingClient client, TransactionClient producer) {
        var input = new TopicClient(client, orders.topic());
        long askedMs = events.nowMs();
        return input.committedOffset(GROUP)
                .thenCompose(offset -> {
                    if (!cluster.losses()
                            .touchSince(
                                    Losses.inTopic(GroupHistory.TOPIC).or(Losses.inTopic(orders.topic())), askedMs)) {
                        shownOffsets.put(events.nowMs(), Math.min(offset, orders.end()));
                    }
                    nextOrder = Math.max(nextOrder, offset);
                    return input.poll(nextOrder);
                })
                .thenCompose(polled -> polled.records().isEmpty()
                        ? completedFuture(false)
                        : invoice(producer, nextOrder, () -> producer.commitOffset(orders.topic(), nextOrder + 1)))
                .thenCompose(isBilled -> isBilled ? advance(input) : completedFuture(null));
    }

    private CompletableFuture<Void> advance(TopicClient input) {
        nextOrder++;
        if (!purges || events.chance(0.8)) {
            return completedFuture(null);
        }
        orders.purging(nextOrder);
        return input.tryToDeleteBefore(nextOrder).thenApply(done -> null);
    }

    /** Returns whether the transaction is certainly committed. */
    private CompletableFuture<Boolean> invoice(
            TransactionClient producer, long order, Supplier<CompletableFuture<?>> beforeEnd) {
        serial++;
        var record = new TopicClient.KeyValue(
                order == WriteLedger.NO_INPUT ? "fee" + serial : "order" + order, "invoice" + serial);
        boolean commits = events.chance(0.85);
        long sentMs = events.nowMs();
        if (commits) {
            invoices.allow(record);
        }
        return producer.begin()
                .thenCompose(begun -> producer.write(invoices.topic(), record))
                .thenCompose(offset -> beforeEnd
                        .get()
                        .thenCompose(done -> producer.end(commits))
                        .thenApply(hasEnded -> {
                            if (commits && hasEnded && !touchesInvoices(sentMs, events.nowMs())) {
                                invoices.acknowledged(offset, record, order, sentMs);
                            }
                            return commits && hasEnded;
                        }));
    }
}
