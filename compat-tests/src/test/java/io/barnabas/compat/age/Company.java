package io.barnabas.compat.age;

import java.nio.file.Path;
import java.util.Map;

/** All that a company does with its cluster. */
final class Company {
    private Company() {}

    /** Creates the topics, and adds the clients to the load. */
    static void found(AgingCluster cluster, DailyLoad load, Findings findings, Path stateDir, boolean hasStore) {
        var time = cluster.time();
        // The group that lags then reads from the store.
        var ofEvents = hasStore
                ? Map.of("remote.storage.enable", "true", "local.retention.ms", time.ms(1))
                : Map.<String, String>of();
        load.add(
                "events",
                new KeyedTopic(
                        cluster,
                        findings,
                        "events",
                        "delete",
                        ofEvents,
                        GroupKind.CLASSIC,
                        KeyChanges::ofAbandonedKeys));
        load.add(
                "customers",
                new KeyedTopic(
                        cluster,
                        findings,
                        "customers",
                        "compact",
                        Map.of(),
                        GroupKind.CONSUMER,
                        KeyChanges::ofPassingKeys));
        load.add(
                "prices",
                new KeyedTopic(
                        cluster,
                        findings,
                        "prices",
                        "compact,delete",
                        Map.of(),
                        GroupKind.CLASSIC,
                        KeyChanges::ofSameKeys));
        load.add(
                "sessions",
                new KeyedTopic(
                        cluster,
                        findings,
                        "sessions",
                        "compact,delete",
                        Map.of(),
                        GroupKind.CONSUMER,
                        KeyChanges::ofAbandonedKeys));

        load.add("payments", new Payments(cluster));
        var ledger = Payments.eachOnce(findings.check("the classic group of payments"), time);
        load.add("ledger", new GroupReader(cluster, GroupKind.CLASSIC, "ledger", Payments.TOPIC, false, ledger));
        var audit = Payments.noneAborted(findings.check("the consumer group of balances, which lags"));
        load.add("audit", new GroupReader(cluster, GroupKind.CONSUMER, "audit", Payments.BALANCES, true, audit));
        var mail = Payments.noneAborted(findings.check("the share group of payments"));
        load.add("mail", new GroupReader(cluster, GroupKind.SHARE, "mail", Payments.TOPIC, false, mail));
        var print = Payments.noneAborted(findings.check("the share group of payments, which lags"));
        load.add("print", new GroupReader(cluster, GroupKind.SHARE, "print", Payments.TOPIC, true, print));

        load.add("views", new PageViews(cluster));
        load.add("counter", new PageCounter(cluster, stateDir));
        var counts = PageViews.countedExactly(findings.check("the counts of Streams"), time);
        load.add(
                "dashboard",
                new GroupReader(cluster, GroupKind.CONSUMER, "dashboard", PageCounter.TOPIC, false, counts));

        load.add("passing producers", new PassingProducers(cluster));
        load.add("passing groups", new PassingGroups(cluster, findings));
        load.add("passing topics", new PassingTopics(cluster));
        load.add("passing users", new PassingUsers(cluster));
        if (hasStore) {
            load.add("passing subjects", new PassingSubjects(cluster, findings));
        }
        load.add("restarts", new Restarts(cluster));
    }
}
