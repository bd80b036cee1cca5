package io.barnabas.broker.controlplane.lifecycle;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.barnabas.broker.controlplane.channel.ControllerChannel.Answer;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.storage.runtime.Clock;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BrokerLifecycleTest {
    private static final MetadataImage UNFENCED = MetadataImage.EMPTY
            .apply(new RegisterBrokerRecord()
                    .brokerId(1)
                    .brokerEpoch(7)
                    .incarnationId(new Uuid(1, 1))
                    .fenced(false))
            .at(8);

    private record Sent(ApiMessage request, CompletableFuture<Answer> answer) {}

    private final ArrayDeque<Sent> sent = new ArrayDeque<>();

    private final ArrayDeque<Long> delaysMs = new ArrayDeque<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private long nowMs = 1;

    /** Only the test runs the tasks of the timer. */
    private final BrokerLifecycle lifecycle = new BrokerLifecycle(
            (context, request) -> {
                var answer = new CompletableFuture<Answer>();
                sent.add(new Sent(request, answer));
                return answer;
            },
            () -> 8,
            (delayMs, task) -> {
                delaysMs.add(delayMs);
                timers.add(task);
                return () -> true;
            },
            new Clock() {
                @Override
                public long nowMs() {
                    return nowMs;
                }
            },
            new BrokerRegistrationRequest().brokerId(1),
            2_000,
            60_000,
            List::of,
            List::of);

    private static MetadataChange fencing(int id) {
        var record =
                new BrokerRegistrationChangeRecord().brokerId(id).brokerEpoch(7).fenced((byte) 1);
        return MetadataChange.of(UNFENCED, List.of(record), 9);
    }

    @Test
    void aBrokerOfAnOldVersionDoesNotFloodTheController() {
        lifecycle.start();
        var refused = new BrokerRegistrationResponse().errorCode(ErrorCode.UNSUPPORTED_VERSION.code());
        sent.poll().answer().complete(new Answer(refused, 8));

        assertEquals(List.of(10_000L), List.copyOf(delaysMs));
    }

    @Test
    void aSecondBrokerWithTheSameIdGivesUp() {
        var started = lifecycle.start().toCompletableFuture();
        var refused = new BrokerRegistrationResponse().errorCode(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());
        sent.poll().answer().complete(new Answer(refused, 8));
        nowMs += 59_000;
        timers.poll().run();
        sent.poll().answer().complete(new Answer(refused, 8));
        assertFalse(started.isDone());
        assertEquals(List.of(100L, 1_000L), List.copyOf(delaysMs), "the controller logs each attempt");

        nowMs += 1_000;
        timers.poll().run();
        sent.poll().answer().complete(new Answer(refused, 8));

        assertTrue(started.isDone(), "it keeps trying");
        assertInstanceOf(
                RefusedBrokerException.class,
                assertThrows(CompletionException.class, started::join).getCause());
        assertNull(timers.poll());
    }

    /** For example, another broker has a copy of its disk. */
    @Test
    void aBrokerThatTheControllerRefusesGivesUp() {
        var started = lifecycle.start().toCompletableFuture();
        var refused = new BrokerRegistrationResponse().errorCode(ErrorCode.INVALID_REGISTRATION.code());
        sent.poll().answer().complete(new Answer(refused, 8));
        nowMs += 60_000;
        timers.poll().run();
        sent.poll().answer().complete(new Answer(refused, 8));

        assertTrue(started.isDone());
        var cause = assertThrows(CompletionException.class, started::join).getCause();
        assertTrue(cause.getMessage().contains("INVALID_REGISTRATION"), cause.getMessage());
        assertNull(timers.poll());
    }

    /** It was unregistered, and another broker has taken its id. */
    @Test
    void aRunningBrokerDoesNotFloodTheControllerEither() {
        lifecycle.start();
        sent.poll().answer().complete(new Answer(new BrokerRegistrationResponse().brokerEpoch(7), 8));
        var stale = new BrokerHeartbeatResponse().errorCode(ErrorCode.STALE_BROKER_EPOCH.code());
        sent.poll().answer().complete(new Answer(stale, 8));
        var refused = new BrokerRegistrationResponse().errorCode(ErrorCode.DUPLICATE_BROKER_REGISTRATION.code());
        sent.poll().answer().complete(new Answer(refused, 8));
        nowMs += 1_000_000;
        timers.poll().run();
        sent.poll().answer().complete(new Answer(refused, 8));

        assertEquals(List.of(100L, 1_000L), List.copyOf(delaysMs));
    }

    @Test
    void aFencedBrokerSendsAHeartbeatAtOnce() {
        lifecycle.start();
        sent.poll().answer().complete(new Answer(new BrokerRegistrationResponse().brokerEpoch(7), 8));
        sent.poll().answer().complete(new Answer(new BrokerHeartbeatResponse(), 8));
        assertNull(sent.poll());

        lifecycle.apply(fencing(1));

        var heartbeat =
                assertInstanceOf(BrokerHeartbeatRequest.class, sent.poll().request());
        assertEquals(7, heartbeat.brokerEpoch());
    }
}
