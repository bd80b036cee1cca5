package io.barnabas.compat.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;

import io.barnabas.compat.cluster.ExporterAgent;
import io.barnabas.compat.cluster.Product;

/** Measures what the Prometheus JMX exporter costs as an agent, in a broker with 1,000 partitions. */
record AgentScrapes(Path home, int rounds, double scale, Product baseline) {
    private static final String SCRAPE = "agent-scrape";
    private static final String PRODUCE = "agent-produce";
    private static final int PARTITIONS = 1_000;
    private static final int REQUESTS = 20_000;
    private static final int SCRAPES = 10;
    private static final int WARM_UP_LIMIT_S = 45;
    private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(15);

    /** Adds the cost of a scrape to the given figures, and returns those whose baseline is a broker without an agent. */
    Figures run(Predicate<String> isWanted, Figures againstPeer) throws Exception {
        var againstNoAgent = new Figures(Product.OTHER_BUILD, "no agent");
        if (isWanted.test(SCRAPE) || isWanted.test(PRODUCE)) {
            var agent = new ExporterAgent();
            try (var ours = Contender.started(Product.BARNABAS, home.resolve("agent-barnabas"), agent)) {
                fill(ours);
                if (isWanted.test(SCRAPE)) {
                    compareScrapes(ours, agent, againstPeer);
                }
                if (isWanted.test(PRODUCE)) {
                    compareProduce(ours, agent, againstNoAgent);
                }
            }
        }
        return againstNoAgent;
    }

    private Load load() {
        return RawProduce.smallSpread(PRODUCE, PARTITIONS, (int) (REQUESTS * scale));
    }

    private WarmUp warmUp() {
        return new WarmUp(Duration.ofSeconds((long) (WARM_UP_LIMIT_S * scale)));
    }

    private void fill(Contender contender) throws Exception {
        load().prepare(contender);
        load().run(contender);
    }

    private void compareScrapes(Contender ours, ExporterAgent agent, Figures figures) throws Exception {
        var othersAgent = new ExporterAgent();
        try (var other = Contender.started(baseline, home.resolve("agent-other"), othersAgent)) {
            fill(other);
            warmUp().repeat(SCRAPE, other, othersAgent::scrape);
            warmUp().repeat(SCRAPE, ours, agent::scrape);
            for (int round = 0; round < rounds; round++) {
                for (var contender : Bench.inTurn(List.of(other, ours), round)) {
                    measureScrapes(contender, contender.equals(ours) ? agent : othersAgent, figures);
                }
            }
        }
    }

    private void measureScrapes(Contender contender, ExporterAgent agent, Figures figures) throws Exception {
        int scrapes = (int) (SCRAPES * scale);
        double series = 0;
        double before = contender.cpu().withoutJitS();
        for (int i = 0; i < scrapes; i++) {
            series += agent.scrape();
        }
        double cpuMs = 1_000 * (contender.cpu().withoutJitS() - before);
        figures.add(SCRAPE + ", broker CPU, ms per scrape", contender.product(), cpuMs / scrapes);
        figures.add(SCRAPE + ", series", contender.product(), series / scrapes);
    }

    private void compareProduce(Contender ours, ExporterAgent agent, Figures figures) throws Exception {
        try (var plain = Contender.started(Product.BARNABAS, home.resolve("agent-none"))) {
            fill(plain);
            warmUp().repeat(PRODUCE, plain, () -> load().run(plain));
            warmUp().repeat(PRODUCE, ours, () -> {
                agent.scrape();
                load().run(ours);
            });
            for (int round = 0; round < rounds; round++) {
                for (boolean hasAgent : Bench.inTurn(List.of(false, true), round)) {
                    if (hasAgent) {
                        measureInterval(ours, new FutureTask<>(agent::scrape), Product.BARNABAS, figures);
                    } else {
                        measureInterval(plain, new FutureTask<>(() -> 0L), Product.OTHER_BUILD, figures);
                    }
                }
            }
        }
    }

    /** Produces for one interval, so that every round contains exactly one scrape. */
    private void measureInterval(Contender contender, FutureTask<Long> scrape, Product column, Figures figures)
            throws Exception {
        BackedMemory.touch();
        double before = contender.cpu().withoutJitS();
        long beganNanos = System.nanoTime();
        new Thread(scrape, "scrape").start();
        double requests = 0;
        while (System.nanoTime() - beganNanos < SCRAPE_INTERVAL.toNanos()) {
            requests += load().run(contender).count();
        }
        var work = new Load.Work(requests, Load.Unit.REQUEST, (System.nanoTime() - beganNanos) / 1e9);
        scrape.get();
        figures.add(
                PRODUCE + ", " + work.unit().cpu,
                column,
                work.cost(contender.cpu().withoutJitS() - before));
        figures.add(PRODUCE + ", " + work.unit().rate, column, requests / work.seconds());
    }
}
