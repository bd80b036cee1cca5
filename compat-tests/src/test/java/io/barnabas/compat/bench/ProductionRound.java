package io.barnabas.compat.bench;

import java.util.Locale;

/** Takes the figures of one cluster in one round of {@link ProductionMix}. */
record ProductionRound(String name, OrderTraffic traffic, int perSecond, Figures figures) {
    /** Threads that wake each other wait a little even on a machine with cores to spare. */
    private static final double MAX_WAITING_PER_RUNNING = 2;

    private static final double MAX_SHARE_OF_CORES = 0.85;

    void time(int seconds) throws Exception {
        var brokers = contender().cpu();
        var brokersBefore = ThreadSchedules.of(brokers);
        var clientsBefore = ThreadSchedules.of(traffic.clientsCpu());
        double before = brokers.withoutJitS();
        double jitBefore = brokers.jitS();
        long beganNanos = System.nanoTime();
        var latencies = traffic.run(perSecond, seconds);
        double tookS = (System.nanoTime() - beganNanos) / 1e9;
        double cpuS = brokers.withoutJitS() - before;
        var ofBrokers = ThreadSchedules.of(brokers).since(brokersBefore);
        var ofClients = ThreadSchedules.of(traffic.clientsCpu()).since(clientsBefore);

        double micros = 1e6 * cpuS / latencies.length;
        System.out.printf(
                Locale.ROOT,
                "%s %s: %.1f µs of CPU per record%n",
                name,
                contender().product(),
                micros);
        add("CPU, µs per record", micros);
        add("p50, ms", Latency.at(latencies, 0.5));
        add("p99, ms", Latency.at(latencies, 0.99));
        add("RSS of all nodes, MiB", brokers.residentMib());
        add("cores of all nodes", cpuS / tookS);
        add("cores of their compilers", (brokers.jitS() - jitBefore) / tookS);
        add("cores of the clients", ofClients.runningNanos() / 1e9 / tookS);
        checkWaiting("brokers", ofBrokers);
        checkWaiting("clients", ofClients);
        double cores = (ofBrokers.runningNanos() + ofClients.runningNanos()) / 1e9 / tookS;
        if (cores > MAX_SHARE_OF_CORES * Runtime.getRuntime().availableProcessors()) {
            warn("brokers and clients together");
        }
    }

    private void checkWaiting(String who, ThreadSchedules.ScheduleCounts counts) {
        add(who + "' wait for a core, s per CPU s", counts.waitingPerRunning());
        if (counts.waitingPerRunning() > MAX_WAITING_PER_RUNNING) {
            warn(who);
        }
    }

    private void warn(String who) {
        figures.warn(name + " " + contender().product() + ": too few cores for the " + who
                + ". Latency is higher, and larger batches make a record cheaper.");
    }

    /** Has its own run, because tracing makes each system call slower. */
    void count(int seconds, boolean countsSystemCalls) throws Exception {
        // In this order, what it costs the nodes to be asked is left out.
        long requestsBefore = traffic.shop().requests().total();
        long bytesBefore = AllocatedBytes.of(contender().nodes());
        var threadsBefore = ThreadSchedules.of(contender().cpu());
        long calls = 0;
        if (countsSystemCalls) {
            calls = SystemCalls.during(contender(), () -> traffic.run(perSecond, seconds));
        } else {
            traffic.run(perSecond, seconds);
        }
        long switches =
                ThreadSchedules.of(contender().cpu()).since(threadsBefore).switches();
        long bytes = AllocatedBytes.of(contender().nodes()) - bytesBefore;
        double requests = (double) (traffic.shop().requests().total() - requestsBefore);

        add("requests per record", requests / perSecond / seconds);
        if (countsSystemCalls) {
            add("system calls per request", calls / requests);
        }
        add("context switches per request", switches / requests);
        add("bytes allocated per request", bytes / requests);
    }

    private Contender contender() {
        return traffic.shop().contender();
    }

    private void add(String figure, double value) {
        figures.add(name + ", " + figure, contender().product(), value);
    }
}
