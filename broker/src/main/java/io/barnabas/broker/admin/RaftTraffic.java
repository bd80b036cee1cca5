package io.barnabas.broker.admin;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.telemetry.BeanType;
import io.barnabas.broker.telemetry.MetricSink;
import io.barnabas.broker.telemetry.MetricSource;
import io.barnabas.metadata.quorum.RaftTransport;

/** Counts the messages between this node and the other voters, without their frames. Any thread. */
public final class RaftTraffic implements MetricSource {
    private final LongAdder sent = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder bytesIn = new LongAdder();

    /** Returns a transport whose messages are counted here; null for null, which the only voter has. */
    public RaftTransport counting(RaftTransport transport) {
        return transport == null ? null : new CountedTransport(transport);
    }

    @Override
    public void list(MetricSink sink) {
        var bean = BeanType.server("raft-channel-metrics");
        sink.totalAndRate(bean, "request", "Messages to other voters", sent::sum);
        sink.totalAndRate(bean, "response", "Messages from other voters", received::sum);
        sink.totalAndRate(bean, "outgoing-byte", "Bytes to other voters", bytesOut::sum);
        sink.totalAndRate(bean, "incoming-byte", "Bytes from other voters", bytesIn::sum);
    }

    private static byte[] count(byte[] message, LongAdder messages, LongAdder bytes) {
        messages.increment();
        bytes.add(message == null ? 0 : message.length);
        return message;
    }

    private final class CountedTransport implements RaftTransport {
        private final RaftTransport transport;

        CountedTransport(RaftTransport transport) {
            this.transport = transport;
        }

        @Override
        public CompletionStage<byte[]> send(int nodeId, byte[] request, boolean isUrgent, long timeoutMs) {
            var answer = transport.send(nodeId, count(request, sent, bytesOut), isUrgent, timeoutMs);
            answer.thenAccept(response -> count(response, received, bytesIn));
            // A dependent stage would wrap the failures.
            return answer;
        }

        @Override
        public void listen(Receiver receiver) {
            transport.listen((from, request, reply) -> receiver.receive(
                    from,
                    count(request, received, bytesIn),
                    response -> reply.accept(count(response, sent, bytesOut))));
        }

        @Override
        public void close() {
            transport.close();
        }
    }
}
