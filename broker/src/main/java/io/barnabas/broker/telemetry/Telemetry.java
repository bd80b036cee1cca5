package io.barnabas.broker.telemetry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.barnabas.protocol.message.NodeReportResponse;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/**
 * All counters of one broker. Any thread; nothing here blocks. Callers on hot paths keep the {@link RequestTelemetry},
 * {@link TopicTelemetry} or {@link LongAdder} they got rather than asking for it again.
 */
public final class Telemetry {

    /** One time series that belongs to no API and no topic. Name and labels are those that Prometheus shows. */
    record Series(String name, String help, Map<String, String> labels) implements Comparable<Series> {
        @Override
        public int compareTo(Series other) {
            var byName = name.compareTo(other.name);
            return byName != 0 ? byName : labels.toString().compareTo(other.labels.toString());
        }
    }

    private final Map<String, RequestTelemetry> requests = new ConcurrentHashMap<>();
    private final Map<String, TopicTelemetry> topics = new ConcurrentHashMap<>();
    private final TopicTelemetry deletedTopics = new TopicTelemetry("");
    private final Map<Series, LongAdder> counters = new ConcurrentSkipListMap<>();
    private final Map<Series, DoubleSupplier> gauges = new ConcurrentSkipListMap<>();
    private final List<Supplier<List<Family>>> sources = new CopyOnWriteArrayList<>();
    private final List<Consumer<NodeHealth>> healthSources = new CopyOnWriteArrayList<>();
    private static final long WAIT_MS = 1_000;
    private final Lock collecting = new ReentrantLock();
    private final Map<MetricSeries, LongAdder> declaredCounters = new ConcurrentHashMap<>();
    private final List<MetricSource> declared = new CopyOnWriteArrayList<>();
    private final WaitingRequests waitingRequests = new WaitingRequests();
    private final Queue<Runnable> postponed = new ArrayDeque<>();
    private volatile Predicate<String> hidden = name -> false;
    private volatile TrafficHistory history;

    public Telemetry() {
        declare(waitingRequests);
        source(new TopicSeries(this)::replication);
        declare(sink -> requests().forEach(request -> RequestSeries.list(request, sink)));
        declare(new TopicSeries(this));
    }

    /** Adds metrics that Kafka has too, for both JMX and /metrics. The source is not called until one of them is used. */
    public void declare(MetricSource source) {
        declared.add(source);
    }

    /** Postpones the registration of metrics until /metrics or JMX is used, which keeps it out of the start. */
    public void onFirstUse(Runnable registration) {
        synchronized (postponed) {
            postponed.add(registration);
        }
    }

    /** Like {@link #declare}, for a source that always lists the same series. */
    public void declareFixed(MetricSource source) {
        declare(new MetricSource() {
            @Override
            public void list(MetricSink sink) {
                source.list(sink);
            }

            @Override
            public Object version() {
                return this;
            }
        });
    }

    /** One series that exists from now on; see {@link MetricSink#add}. */
    public void series(KafkaMetric metric, DoubleSupplier value, String... tagValues) {
        declareFixed(sink -> sink.add(metric, value, tagValues));
    }

    /** The count of a meter or a total. Equal arguments return the same counter. */
    public LongAdder counter(KafkaMetric metric, String... tagValues) {
        return declaredCounters.computeIfAbsent(new MetricSeries(metric, List.of(tagValues)), series -> {
            var counter = new LongAdder();
            series(metric, counter::sum, tagValues);
            return counter;
        });
    }

    /**
     * The counters of one API by Kafka's name, such as "Produce". Fetches count as "Fetch" and also as "FetchConsumer"
     * or "FetchFollower".
     */
    public RequestTelemetry request(String apiName) {
        var known = requests.get(apiName);
        return known != null ? known : requests.computeIfAbsent(apiName, RequestTelemetry::new);
    }

    public WaitingRequests waitingRequests() {
        return waitingRequests;
    }

    public TopicTelemetry topic(String topic) {
        var known = topics.get(topic);
        return known != null ? known : topics.computeIfAbsent(topic, TopicTelemetry::new);
    }

    /** Stops listing a deleted topic; its counts stay in the totals over all topics. */
    public synchronized void forgetTopic(String topic) {
        var gone = topics.remove(topic);
        if (gone != null) {
            deletedTopics.addAll(gone);
        }
    }

    /** Adds the traffic of all topics and the durations of Produce requests to a report. */
    public void report(NodeReportResponse report) {
        for (var topic : topics()) {
            report.topics()
                    .add(new NodeReportResponse.TopicTraffic()
                            .name(topic.topic())
                            .recordsIn(topic.value(TopicTelemetry.Count.MESSAGES_IN))
                            .bytesIn(topic.value(TopicTelemetry.Count.BYTES_IN))
                            .bytesOut(topic.value(TopicTelemetry.Count.BYTES_OUT)));
        }
        report.produceTimes().addAll(produceTimes());
    }

    /** Adds a source that fills in its fields of each {@link #health}, on any thread. It must not block. */
    public void healthSource(Consumer<NodeHealth> source) {
        healthSources.add(source);
    }

    /** What the parts of this node report to the doctor. */
    public NodeHealth health() {
        var health = new NodeHealth();
        healthSources.forEach(source -> source.accept(health));
        return health;
    }

    /** The number of Produce requests in each bucket of a {@link TimeHistogram}. */
    List<Long> produceTimes() {
        var times = request("Produce").total();
        var counts = new ArrayList<Long>(TimeHistogram.BUCKETS);
        for (int bucket = 0; bucket < TimeHistogram.BUCKETS; bucket++) {
            counts.add(times.count(bucket));
        }
        return counts;
    }

    /**
     * A counter that belongs to no API and no topic.
     *
     * @param name Prometheus name ending in _total
     * @param labels name, value, name, value …
     */
    public LongAdder counter(String name, String help, String... labels) {
        return counters.computeIfAbsent(new Series(name, help, labels(labels)), series -> new LongAdder());
    }

    /** A value read at each scrape, on the scraping thread; it must not block. */
    public void gauge(String name, String help, DoubleSupplier value, String... labels) {
        gauges.put(new Series(name, help, labels(labels)), value);
    }

    /**
     * Adds a source of metrics that is called at each scrape, by one thread at a time. It may read from the disk, and
     * wait for other threads for a few seconds at most.
     */
    public void source(Supplier<List<Family>> source) {
        sources.add(source);
    }

    /**
     * Call this before collecting a page that may block. Only one page is collected at a time, so that one of the
     * endpoint's threads remains free for the health checks. Returns false if another page is still being collected
     * after a second. If it returns true, call {@link #endCollecting} on the same thread.
     */
    public boolean beginCollecting() {
        try {
            return collecting.tryLock(WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    public void endCollecting() {
        collecting.unlock();
    }

    /** Empty on a node without a broker. */
    public Optional<TrafficHistory> history() {
        return Optional.ofNullable(history);
    }

    /** Call this once, on a broker. */
    public TrafficHistory keepHistory() {
        history = new TrafficHistory(this);
        return history;
    }

    /** Leaves the metrics with these names out of /metrics. */
    public void hideOnPage(Predicate<String> names) {
        hidden = names;
    }

    boolean isHidden(String name) {
        return hidden.test(name);
    }

    List<Supplier<List<Family>>> sources() {
        return sources;
    }

    Collection<RequestTelemetry> requests() {
        return List.copyOf(requests.values());
    }

    Collection<TopicTelemetry> topics() {
        return List.copyOf(topics.values());
    }

    /** Synchronized with {@link #forgetTopic}, so that it never shrinks. */
    synchronized long totalOfTopics(TopicTelemetry.Count count) {
        long total = deletedTopics.value(count);
        for (var topic : topics.values()) {
            total += topic.value(count);
        }
        return total;
    }

    /** Call this first, because what was postponed may also add other metrics. */
    List<MetricSource> declared() {
        synchronized (postponed) {
            while (!postponed.isEmpty()) {
                postponed.remove().run();
            }
        }
        return declared;
    }

    Map<Series, LongAdder> counters() {
        return counters;
    }

    Map<Series, DoubleSupplier> gauges() {
        return gauges;
    }

    private static Map<String, String> labels(String... pairs) {
        return switch (pairs.length) {
            case 0 -> Map.of();
            case 2 -> Map.of(pairs[0], pairs[1]);
            // The order of Map.of differs from start to start.
            case 4 -> new TreeMap<>(Map.of(pairs[0], pairs[1], pairs[2], pairs[3]));
            default -> throw new IllegalArgumentException("Labels come as one or two pairs of name and value");
        };
    }
}
