package io.barnabas.compat.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.Product;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Measures what 10,000 ACLs cost, by comparing three brokers of this build: with all of them, with only the one that
 * the load needs, and without an authorizer. The requests are the smallest, so that the check weighs most.
 */
record ManyAcls(Path home, int rounds, double scale, WarmUp warmUp) {
    private static final String NAME = "acls-10000";
    private static final int ACLS = 10_000;
    private static final int ACLS_PER_REQUEST = 1_000;
    private static final int REQUESTS = 500_000;
    /** The client is no super user. The cluster has no ACLs and is therefore open; the topics of the load are not. */
    private static final Map<String, String> WITH_AUTHORIZER = Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found", "true");

    /** Returns figures whose baseline is the broker with fewer ACLs. */
    Figures run(Predicate<String> isWanted) throws Exception {
        var figures = new Figures(Product.OTHER_BUILD, "fewer ACLs");
        int requests = (int) (REQUESTS * scale);
        var loads = Stream.of(
                        RawProduce.of(NAME + "-produce", 1, 100, requests), new SmallFetch(NAME + "-fetch", requests))
                .filter(load -> isWanted.test(load.name()))
                .toList();
        if (loads.isEmpty()) {
            return figures;
        }
        try (var none = Contender.started(Product.BARNABAS, home.resolve("acls-none"));
                var one = Contender.started(Product.BARNABAS, home.resolve("acls-one"), WITH_AUTHORIZER);
                var many = Contender.started(Product.BARNABAS, home.resolve("acls-many"), WITH_AUTHORIZER)) {
            create(one, 1);
            create(many, ACLS);
            for (Load load : loads) {
                measure(load, List.of(none, one, many), figures);
            }
        }
        return figures;
    }

    private void measure(Load load, List<Contender> contenders, Figures figures) throws Exception {
        for (var contender : contenders) {
            load.prepare(contender);
            warmUp.repeat(load.name(), contender, () -> load.run(contender));
        }
        for (int round = 0; round < rounds; round++) {
            var micros = new double[contenders.size()];
            // Each round begins with another broker.
            for (int turn = 0; turn < micros.length; turn++) {
                int index = (round + turn) % micros.length;
                micros[index] = cpuMicros(load, contenders.get(index));
            }
            System.out.printf(
                    Locale.ROOT,
                    "%s: %.3f µs per request without an authorizer, %.3f with one ACL, %.3f with all%n",
                    load.name(),
                    micros[0],
                    micros[1],
                    micros[2]);
            add(figures, load.name() + " against one ACL", micros[1], micros[2]);
            add(figures, load.name() + " against no authorizer", micros[0], micros[2]);
        }
    }

    private static void add(Figures figures, String name, double fewer, double all) {
        figures.add(name + ", CPU µs per request", Product.OTHER_BUILD, fewer);
        figures.add(name + ", CPU µs per request", Product.BARNABAS, all);
    }

    private static double cpuMicros(Load load, Contender contender) throws Exception {
        BackedMemory.touch();
        double before = contender.cpu().withoutJitS();
        var work = load.run(contender);
        return work.cost(contender.cpu().withoutJitS() - before);
    }

    private static void create(Contender contender, int count) throws Exception {
        var acls = new ArrayList<AclBinding>();
        for (int i = 0; i < count; i++) {
            acls.add(acl(i));
        }
        try (var admin = Topics.admin(contender)) {
            for (int from = 0; from < count; from += ACLS_PER_REQUEST) {
                admin.createAcls(acls.subList(from, Math.min(count, from + ACLS_PER_REQUEST)))
                        .all()
                        .get();
            }
            Failover.await(
                    "all ACLs",
                    () -> admin.describeAcls(AclBindingFilter.ANY)
                                    .values()
                                    .get()
                                    .size()
                            == count);
        }
    }

    /**
     * The first lets the client in. Of the others, three in ten are of other users for the topics of the load, and the
     * rest are the client's for other topics.
     */
    private static AclBinding acl(int index) {
        var client = "User:ANONYMOUS";
        var other = "User:user-" + index;
        if (index == 0) {
            return allow(client, NAME, PatternType.PREFIXED);
        }
        return switch (index % 10) {
            case 0 -> allow(other, NAME, PatternType.PREFIXED);
            case 1 -> allow(other, NAME + (index % 20 == 1 ? "-produce" : "-fetch"), PatternType.LITERAL);
            case 2 -> allow(other, "*", PatternType.LITERAL);
            case 3, 4, 5 -> allow(client, "acls-" + index + "-", PatternType.PREFIXED);
            default -> allow(client, "topic-" + index, PatternType.LITERAL);
        };
    }

    private static AclBinding allow(String principal, String topic, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, pattern),
                new AccessControlEntry(principal, "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }
}
