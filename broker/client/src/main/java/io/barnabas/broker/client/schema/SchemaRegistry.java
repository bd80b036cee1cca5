package io.barnabas.broker.client.schema;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * Looks schemas up on its own threads, and caches them. Each caller therefore decides how long it waits for a registry
 * that hangs. Thread-safe.
 */
public final class SchemaRegistry {
    private static final int THREADS = 4;
    private static final int MAX_WAITING = 64;
    private static final int MAX_KEPT = 1_000;
    /** Parsed schemas take about twenty times as many bytes. */
    private static final long MAX_KEPT_CHARS = 2L * SchemaSource.MAX_CHARS;

    private static final long LOOKUP_S = 20;
    private static final long FAILURE_KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A registry that was reinstalled gives the same ids to other schemas. */
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ClientSource clients;
    private final UnaryOperator<String> onOutage;
    private final ThreadPoolExecutor threads;
    /** The least recently used comes first. */
    private final Map<String, Lookup> lookups = new LinkedHashMap<>(16, 0.75f, true);

    /** The last time that the registry could not be used at all; null if never. */
    private volatile Outage outage;

    private record Outage(String reason, long sinceNanos) {}

    private interface Question {
        SchemaDownload.Found ask(SchemaDownload download) throws IOException;
    }

    /** Called for each lookup, so that new credentials need no restart. */
    public interface ClientSource {
        RegistryClient get() throws IOException;
    }

    /** One attempt to get a schema. */
    public static final class Lookup {
        private final CompletableFuture<RegisteredSchema> result = new CompletableFuture<>();
        private final long beganNanos = System.nanoTime();
        private volatile long chars;

        /** Empty if the lookup has not ended in this time. Throws {@link SchemaException} if it has failed. */
        public Optional<RegisteredSchema> await(long timeoutMs) {
            try {
                return Optional.of(result.get(timeoutMs, TimeUnit.MILLISECONDS));
            } catch (TimeoutException e) {
                return Optional.empty();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            } catch (ExecutionException e) {
                throw e.getCause() instanceof SchemaException known ? known : tooLate();
            }
        }

        public RegisteredSchema await() {
            return await(TimeUnit.SECONDS.toMillis(LOOKUP_S)).orElseThrow(Lookup::tooLate);
        }

        private static SchemaException tooLate() {
            return new SchemaException("The registry has not answered in " + LOOKUP_S + " s.");
        }

        private boolean isStale() {
            return System.nanoTime() - beganNanos
                    > (result.isCompletedExceptionally() ? FAILURE_KEPT_NANOS : KEPT_NANOS);
        }
    }

    /**
     * @param onOutage gets the reason why the registry cannot be used at all, which may name its address and our files.
     *     It returns what the callers are told
     */
    public SchemaRegistry(ClientSource clients, UnaryOperator<String> onOutage) {
        this.clients = clients;
        this.onOutage = onOutage;
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, LOOKUP_S, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), task -> {
                    var thread = new Thread(task, "schema-lookup");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Whether {@link #byId} would ask the registry. */
    public synchronized boolean isNew(String id) {
        return !lookups.containsKey(id) || lookups.get(id).isStale();
    }

    /** Whether a lookup by id has been under way for longer than this. */
    public synchronized boolean isSlowerThan(long ms) {
        long nowNanos = System.nanoTime();
        return lookups.values().stream()
                .anyMatch(lookup ->
                        !lookup.result.isDone() && nowNanos - lookup.beganNanos > TimeUnit.MILLISECONDS.toNanos(ms));
    }

    public synchronized Lookup byId(String id) {
        if (isNew(id)) {
            lookups.put(id, begin(download -> download.byId(id)));
            evict();
        }
        return lookups.get(id);
    }

    /** Always asks the registry. */
    public Lookup latest(String subject) {
        return begin(download -> download.latest(subject));
    }

    private synchronized void evict() {
        long chars = lookups.values().stream().mapToLong(lookup -> lookup.chars).sum();
        for (var oldest = lookups.values().iterator();
                lookups.size() > MAX_KEPT || chars > MAX_KEPT_CHARS;
                oldest.remove()) {
            if (lookups.size() == 1) {
                return;
            }
            chars -= oldest.next().chars;
        }
    }

    private Lookup begin(Question question) {
        var lookup = new Lookup();
        var unused = lookup.result.orTimeout(LOOKUP_S, TimeUnit.SECONDS);
        try {
            threads.execute(() -> run(question, lookup));
        } catch (RejectedExecutionException e) {
            lookup.result.completeExceptionally(new SchemaException("Too many schemas are being looked up."));
        }
        return lookup;
    }

    private void run(Question question, Lookup lookup) {
        try {
            var known = outage;
            // Otherwise each id would wait for its own timeout.
            if (known != null && System.nanoTime() - known.sinceNanos < FAILURE_KEPT_NANOS) {
                throw new SchemaException(known.reason);
            }
            var found = question.ask(new SchemaDownload(clients.get(), lookup.result::isDone));
            var schema = new RegisteredSchema(found.id(), SchemaLibraries.parse(found.source()));
            lookup.chars = found.source().chars();
            lookup.result.complete(schema);
            evict();
        } catch (IOException e) {
            var reason = onOutage.apply(e.getMessage());
            outage = new Outage(reason, System.nanoTime());
            lookup.result.completeExceptionally(new SchemaException(reason));
        } catch (RuntimeException e) {
            lookup.result.completeExceptionally(new SchemaException(Objects.toString(e.getMessage(), e.toString())));
        }
    }
}
