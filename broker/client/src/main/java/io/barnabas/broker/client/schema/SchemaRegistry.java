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
import java.util.function.Supplier;

/**
 * Looks schemas up on threads of its own, and keeps them. So each caller decides how long it waits for a registry that
 * hangs. The futures fail with a {@link SchemaException}. Thread-safe.
 */
public final class SchemaRegistry {
    private static final int THREADS = 4;
    private static final int MAX_WAITING = 64;
    private static final int MAX_KEPT = 1_000;
    /** Parsed schemas take about twenty times as many bytes. */
    private static final long MAX_KEPT_CHARS = 2L * SchemaSource.MAX_CHARS;

    private static final long LOOKUP_S = 20;
    private static final long FAILURE_KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A registry that was set up anew gives its ids to other schemas. */
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Supplier<RegistryClient> clients;
    private final ThreadPoolExecutor threads;
    /** The one that was used longest ago comes first. */
    private final Map<String, Lookup> lookups = new LinkedHashMap<>(16, 0.75f, true);

    /** Null unless the last call has found no server. */
    private volatile Outage outage;

    private record Outage(String reason, long sinceNanos) {}

    private interface Question {
        RegistryClient.Found ask(RegistryClient client) throws IOException;
    }

    /** One attempt to get a schema. */
    public static final class Lookup {
        private final CompletableFuture<RegisteredSchema> result = new CompletableFuture<>();
        private final long beganNanos = System.nanoTime();
        private volatile long chars;

        /** Empty if the lookup is still under way so long after its beginning. */
        public Optional<RegisteredSchema> await(long ageMs) {
            try {
                long leftNanos = TimeUnit.MILLISECONDS.toNanos(ageMs) - (System.nanoTime() - beganNanos);
                return Optional.of(result.get(Math.max(0, leftNanos), TimeUnit.NANOSECONDS));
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

    /** Asks for a client at each lookup, so that new credentials need no restart. */
    public SchemaRegistry(Supplier<RegistryClient> clients) {
        this.clients = clients;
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

    public synchronized Lookup byId(String id) {
        if (isNew(id)) {
            lookups.put(id, begin(client -> client.byId(id)));
            evict();
        }
        return lookups.get(id);
    }

    /** Always asks the registry. */
    public Lookup latest(String subject) {
        return begin(client -> client.latest(subject));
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
        if (lookup.result.isDone()) {
            // Its time has run out in the queue.
            return;
        }
        try {
            var known = outage;
            // Otherwise each id would wait for its own timeout.
            if (known != null && System.nanoTime() - known.sinceNanos < FAILURE_KEPT_NANOS) {
                throw new SchemaException(known.reason);
            }
            var found = question.ask(clients.get());
            var schema = new RegisteredSchema(found.id(), SchemaLibraries.parse(found.source()));
            lookup.chars = found.source().chars();
            lookup.result.complete(schema);
            evict();
        } catch (IOException e) {
            outage = new Outage(e.getMessage(), System.nanoTime());
            lookup.result.completeExceptionally(new SchemaException(e.getMessage()));
        } catch (RuntimeException e) {
            lookup.result.completeExceptionally(new SchemaException(Objects.toString(e.getMessage(), e.toString())));
        }
    }
}
