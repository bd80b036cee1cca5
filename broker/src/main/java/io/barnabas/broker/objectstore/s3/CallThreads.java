package io.barnabas.broker.objectstore.s3;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Gives each call one deadline, without any interrupt. The SDK's own time limit interrupts the thread, which would close
 * a log segment that it is reading. So a call runs on a thread that nobody else knows, while its caller waits. That also
 * bounds what no closed connection ends: looking up a name, and getting credentials.
 */
final class CallThreads {
    private static final long IDLE_S = 30;

    private static final ThreadLocal<StoreCall> CURRENT = new ThreadLocal<>();
    private static final AtomicInteger NUMBER = new AtomicInteger();

    /** The callers limit how many threads there are. It is never shut down, so that it can always abort. */
    private final Executor threads = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_S, TimeUnit.SECONDS, new SynchronousQueue<>(), CallThreads::newThread);

    private final Map<StoreCall, CompletableFuture<?>> awaited = new ConcurrentHashMap<>();
    private final Duration timeout;
    private volatile boolean closed;

    CallThreads(Duration timeout) {
        this.timeout = timeout;
    }

    /** @throws CancellationException if the store is closed */
    <T> T run(StoreCall call, Callable<T> work) throws ExecutionException, TimeoutException, InterruptedException {
        var result = new CompletableFuture<T>();
        awaited.put(call, result);
        try {
            if (closed) {
                throw new CancellationException();
            }
            threads.execute(() -> complete(result, call, work));
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | InterruptedException | CancellationException e) {
            call.abandon();
            threads.execute(call::abortRequest);
            throw e;
        } finally {
            awaited.remove(call);
        }
    }

    /** Ends the calls, and runs the last task in the background. */
    void close(Runnable last) {
        closed = true;
        awaited.values().forEach(result -> result.cancel(false));
        threads.execute(last);
    }

    /** Lets each call abort the requests that it sends through a client. */
    static SdkHttpClient abortable(SdkHttpClient client) {
        return new SdkHttpClient() {
            @Override
            public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
                return new RequestOfCall(client.prepareRequest(request));
            }

            @Override
            public String clientName() {
                return client.clientName();
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    private record RequestOfCall(ExecutableHttpRequest request) implements ExecutableHttpRequest {
        @Override
        public HttpExecuteResponse call() throws IOException {
            var call = CURRENT.get();
            // The SDK may renew credentials on a thread of its own.
            if (call != null) {
                call.begin(request);
            }
            return request.call();
        }

        @Override
        public void abort() {
            request.abort();
        }
    }

    private static <T> void complete(CompletableFuture<T> result, StoreCall call, Callable<T> work) {
        CURRENT.set(call);
        try {
            result.complete(work.call());
        } catch (Exception | Error e) {
            result.completeExceptionally(e);
        } finally {
            CURRENT.remove();
        }
    }

    private static Thread newThread(Runnable task) {
        var thread = new Thread(task, "s3-call-" + NUMBER.getAndIncrement());
        thread.setDaemon(true);
        // The SDK finds some of its parts through the thread.
        thread.setContextClassLoader(CallThreads.class.getClassLoader());
        return thread;
    }
}
