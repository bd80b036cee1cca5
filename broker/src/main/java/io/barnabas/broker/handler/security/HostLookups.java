package io.barnabas.broker.handler.security;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.AlterClientQuotasRequest;

/**
 * Finds out which {@code ip} entities of a request name a host, as Kafka requires. A name server may take long, so this
 * happens on a thread "host-lookup" that exists only while it has work. Any thread.
 */
final class HostLookups {
    private static final int MAX_WAITING = 100;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ThreadPoolExecutor lookups =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new ArrayBlockingQueue<>(MAX_WAITING), task -> {
                var thread = new Thread(task, "host-lookup");
                thread.setDaemon(true);
                return thread;
            });

    /** Returns the names that are addresses or can be resolved. Fails with REQUEST_TIMED_OUT if that takes too long. */
    CompletionStage<Set<String>> knownHosts(AlterClientQuotasRequest request) {
        var names = request.entries().stream()
                .flatMap(entry -> entry.entity().stream())
                .filter(part -> part.entityType().equals(QuotaEntity.IP) && part.entityName() != null)
                .map(AlterClientQuotasRequest.EntityData::entityName)
                .collect(Collectors.toSet());
        if (names.isEmpty()) {
            return CompletableFuture.completedFuture(names);
        }
        long deadlineNanos = System.nanoTime() + TIMEOUT_NANOS;
        try {
            return CompletableFuture.supplyAsync(() -> resolvable(names, deadlineNanos), lookups);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(tooSlow());
        }
    }

    private static Set<String> resolvable(Set<String> names, long deadlineNanos) {
        var known = new HashSet<String>();
        for (var name : names) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw tooSlow();
            }
            if (resolves(name)) {
                known.add(name);
            }
        }
        return known;
    }

    private static boolean resolves(String name) {
        try {
            return InetAddress.getByName(name) != null;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static ApiException tooSlow() {
        return new ApiException(ErrorCode.REQUEST_TIMED_OUT, "The host names of quotas could not be resolved in time");
    }
}
