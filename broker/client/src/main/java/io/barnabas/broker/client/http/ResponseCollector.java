package io.barnabas.broker.client.http;

import java.io.ByteArrayOutputStream;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Collects one response within its limits. The JDK's own timeout ends with the head, and it has no limit on the size. */
final class ResponseCollector implements Flow.Subscriber<List<ByteBuffer>> {
    private final OutgoingRequest request;
    private final CallLimits limits;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private final CompletableFuture<ReceivedResponse> result = new CompletableFuture<>();
    private final long beganNanos = System.nanoTime();

    private volatile HttpResponse.ResponseInfo head;
    private volatile long silenceEndsMs;

    ResponseCollector(OutgoingRequest request, CallLimits limits) {
        this.request = request;
        this.limits = limits;
        silenceEndsMs = limits.headMs();
    }

    HttpResponse.BodySubscriber<Void> onHead(HttpResponse.ResponseInfo received) {
        head = received;
        silenceEndsMs = elapsedMs() + limits.silenceMs();
        return HttpResponse.BodySubscribers.fromSubscriber(this);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        subscription.request(Long.MAX_VALUE);
    }

    @Override
    public void onNext(List<ByteBuffer> pieces) {
        silenceEndsMs = elapsedMs() + limits.silenceMs();
        for (var piece : pieces) {
            byte[] bytes = new byte[Math.min(piece.remaining(), limits.maxBytes() - body.size())];
            piece.get(bytes);
            body.writeBytes(bytes);
            if (piece.hasRemaining() && !result.isDone()) {
                result.completeExceptionally(new ResponseTooLargeException(request, received()));
            }
        }
    }

    @Override
    public void onError(Throwable failure) {
        result.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
        result.complete(received());
    }

    private ReceivedResponse received() {
        return new ReceivedResponse(head.statusCode(), head.headers(), body.toByteArray());
    }

    ReceivedResponse await() throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return result.get(remainingMs(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (remainingMs() <= 0) {
                    onError(new SocketTimeoutException("The response takes too long"));
                }
            }
        }
    }

    private long remainingMs() {
        return Math.min(silenceEndsMs, limits.totalMs()) - elapsedMs();
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }
}
