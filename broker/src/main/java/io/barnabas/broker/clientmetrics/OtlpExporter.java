package io.barnabas.broker.clientmetrics;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;

import io.barnabas.broker.client.http.HttpStatus;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.text.TerminalEscapes;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.pacing.ExponentialBackoff;
import io.barnabas.protocol.pacing.LogRateLimit;
import io.barnabas.storage.runtime.Clock;
import io.barnabas.storage.runtime.Threads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues the pushes of clients and sends them to the endpoint in their order, several in one request. If the endpoint
 * does not keep up, the oldest are dropped. Any thread; only the threads {@code otlp-n} wait for the endpoint.
 */
public final class OtlpExporter implements AutoCloseable {
    static final int MAX_QUEUED_BYTES = 8 << 20;
    static final int TIMEOUT_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(OtlpExporter.class);
    private static final int BATCH_BYTES = 1 << 20;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(1_000, 30_000);
    private static final long WARNING_INTERVAL_MS = 300_000;
    /** OTLP allows a request to be repeated only after these statuses. */
    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);

    private static final String METRIC = "barnabas_client_telemetry_";

    private final OtlpEndpoint endpoint;
    private final Threads.Pool threads;
    private final Timer timer;
    private final Clock clock;
    private final LogRateLimit warnings;
    private final DoubleSupplier random;
    private final LongAdder sent;
    private final LongAdder rejected;
    private final LongAdder overflowed;
    private final LongAdder refused;
    private final LongAdder failures;

    private final Deque<byte[]> queue = new ArrayDeque<>();
    private long queuedBytes;
    /** Whether {@link #drain} runs or is scheduled. */
    private boolean isDraining;

    private boolean isClosed;

    // For the thread that drains.
    private long pauseMs = BACKOFF.firstMs();
    private long retryAfterMs;
    private boolean hasWarned;
    private int toSendAlone;

    /** @param random gives numbers from 0 to 1 */
    public OtlpExporter(
            OtlpEndpoint endpoint,
            Threads threads,
            Timer timer,
            Clock clock,
            DoubleSupplier random,
            Telemetry telemetry) {
        this.endpoint = endpoint;
        // The second thread aborts a request in which the first is stuck.
        this.threads = threads.pool("otlp", 2);
        this.timer = timer;
        this.clock = clock;
        this.random = random;
        warnings = LogRateLimit.every(WARNING_INTERVAL_MS, clock::nanoTime);
        sent = telemetry.counter(METRIC + "sent_total", "Pushes of clients that the endpoint has taken.");
        rejected = telemetry.counter(
                METRIC + "rejected_data_points_total",
                "Data points that the endpoint has dropped from pushes it took.");
        var dropped = "Pushes of clients that are lost.";
        overflowed = telemetry.counter(METRIC + "dropped_total", dropped, "reason", "queue_full");
        refused = telemetry.counter(METRIC + "dropped_total", dropped, "reason", "refused");
        failures = telemetry.counter(METRIC + "failed_requests_total", "Requests to the endpoint that failed.");
        telemetry.gauge(METRIC + "queued_bytes", "The size of the pushes that wait.", this::queuedBytes);
    }

    /** Takes the body of an OTLP request. Never waits for the endpoint. */
    public synchronized void offer(byte[] push) {
        queue.addLast(push);
        queuedBytes += push.length;
        dropOldest();
        if (!isDraining) {
            isDraining = true;
            run(this::drain);
        }
    }

    synchronized long queuedBytes() {
        return queuedBytes;
    }

    private void dropOldest() {
        while (queuedBytes > MAX_QUEUED_BYTES && queue.size() > 1) {
            queuedBytes -= queue.removeFirst().length;
            overflowed.increment();
        }
    }

    private synchronized void run(Runnable task) {
        if (!isClosed) {
            threads.execute(task);
        }
    }

    private void drain() {
        for (var batch = take(); !batch.isEmpty(); batch = take()) {
            if (!send(batch)) {
                putBack(batch);
                // Up to half as long again, so that the brokers of a cluster do not all come back at once.
                long delayMs = (long) (Math.max(pauseMs, retryAfterMs) * (1 + random.getAsDouble() / 2));
                pauseMs = BACKOFF.after(pauseMs);
                later(delayMs, this::drain);
                return;
            }
            pauseMs = BACKOFF.firstMs();
        }
    }

    /** The timer may be closed once this object is. */
    private synchronized Timer.Deadline later(long delayMs, Runnable task) {
        return isClosed ? () -> true : timer.schedule(delayMs, () -> run(task));
    }

    private synchronized List<byte[]> take() {
        var batch = new ArrayList<byte[]>();
        int room = toSendAlone > 0 ? 0 : BATCH_BYTES;
        while (!isClosed && !queue.isEmpty() && (batch.isEmpty() || queue.getFirst().length <= room)) {
            var push = queue.removeFirst();
            queuedBytes -= push.length;
            room -= push.length;
            batch.add(push);
        }
        isDraining = !batch.isEmpty();
        return batch;
    }

    private synchronized void putBack(List<byte[]> batch) {
        for (int i = batch.size() - 1; i >= 0; i--) {
            queue.addFirst(batch.get(i));
            queuedBytes += batch.get(i).length;
        }
        dropOldest();
    }

    /** Returns false if the same pushes are to be sent again after a pause. */
    private boolean send(List<byte[]> batch) {
        OtlpResponse response;
        retryAfterMs = 0;
        try {
            response = post(batch);
        } catch (IOException e) {
            failed("does not answer (" + e.getMessage() + "). The newest metrics are kept for it");
            return false;
        }
        int status = response.status();
        if (TEMPORARY.contains(status)) {
            retryAfterMs = response.retryAfterMs(clock.nowMs());
            failed("responds with the HTTP status " + status + ". The newest metrics are kept for it");
            return false;
        }
        toSendAlone = Math.max(0, toSendAlone - 1);
        if (status / 100 == 2) {
            sent.add(batch.size());
            rejected.add(response.rejectedDataPoints());
            if (response.rejectedDataPoints() > 0) {
                // OTLP forbids to send them again.
                warn("has dropped " + response.rejectedDataPoints() + " data points: " + response.message());
            } else if (!response.message().isEmpty()) {
                warn("warns: " + response.message());
            } else if (hasWarned) {
                hasWarned = false;
                LOG.info("The endpoint for client telemetry at {} takes metrics again.", endpoint);
            }
        } else if (batch.size() > 1 && mayBeDueToOnePush(status)) {
            // One client's damaged metrics must not take those of others with them.
            failures.increment();
            toSendAlone = batch.size();
            putBack(batch);
        } else {
            failed("refuses metrics with the HTTP status " + status + ". They are dropped");
            refused.add(batch.size());
        }
        return true;
    }

    private static boolean mayBeDueToOnePush(int status) {
        return status == HttpStatus.BAD_REQUEST || status == HttpStatus.CONTENT_TOO_LARGE;
    }

    private OtlpResponse post(List<byte[]> batch) throws IOException {
        // Messages that follow each other are one message with the entries of all.
        var body = new ByteArrayOutputStream();
        batch.forEach(body::writeBytes);
        // The HTTP client alone would give a response that trickles three times as long.
        var deadline = later(TIMEOUT_MS, endpoint::abort);
        try {
            return endpoint.post(body.toByteArray());
        } finally {
            deadline.cancel();
        }
    }

    private void failed(String what) {
        failures.increment();
        warn(what);
    }

    private void warn(String what) {
        if (!isClosed() && warnings.tryTake()) {
            hasWarned = true;
            LOG.warn("The endpoint for client telemetry at {} {}.", endpoint, TerminalEscapes.name(what));
        }
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    /** Drops what is queued, because a broker must not wait for the endpoint to stop. */
    @Override
    public synchronized void close() {
        run(endpoint::abort);
        isClosed = true;
        threads.shutdown();
    }
}
