package io.barnabas.broker.client.producer;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.broker.client.LeaderCache;
import io.barnabas.broker.client.TopicLayout;
import io.barnabas.broker.client.connection.InFlightRequest;
import io.barnabas.broker.client.connection.NodeConnections.Lane;
import io.barnabas.broker.client.connection.WaitDeadline;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.message.InitProducerIdRequest;
import io.barnabas.protocol.message.InitProducerIdResponse;
import io.barnabas.protocol.message.ProduceRequest;
import io.barnabas.protocol.message.ProduceResponse;
import io.barnabas.protocol.message.ProduceResponse.BatchIndexAndErrorMessage;
import io.barnabas.protocol.message.ProduceResponse.PartitionProduceResponse;
import io.barnabas.protocol.record.RecordBatch;
import io.barnabas.protocol.wire.RecordBytes;

/** Sends the batches of one topic's queues to their leaders, and acts on the answers. It never waits. */
final class BatchSender {
    /** Learns the fate of each record, exactly once. */
    interface Fates {
        void written(List<PendingRecord> records);

        void lost(List<PendingRecord> records, ApiException cause);
    }

    private record Request(InFlightRequest<ProduceResponse> exchange, Map<Integer, PartitionQueue> queues) {}

    private final Client client;
    private final LeaderCache leaders;
    private final String topic;
    private final WriterSettings settings;
    private final Fates fates;
    private final Map<Integer, Request> byLeader = new HashMap<>();
    private InFlightRequest<InitProducerIdResponse> registration;
    private WaitDeadline nextRegistration = WaitDeadline.now();
    private InitProducerIdResponse producer;

    BatchSender(Client client, LeaderCache leaders, String topic, WriterSettings settings, Fates fates) {
        this.client = client;
        this.leaders = leaders;
        this.topic = topic;
        this.settings = settings;
        this.fates = fates;
    }

    /** Sends a request to each leader that has none under way. */
    void send(Collection<PartitionQueue> queues) {
        if (settings.idempotent() && producer == null && !register(queues)) {
            return;
        }
        Map<Integer, List<PartitionQueue>> ready = new HashMap<>();
        for (var queue : queues) {
            int leader = queue.canSend() ? leaders.of(partition(queue)) : TopicLayout.NO_LEADER;
            if (leader != TopicLayout.NO_LEADER && !byLeader.containsKey(leader)) {
                ready.computeIfAbsent(leader, id -> new ArrayList<>()).add(queue);
            }
        }
        ready.forEach(this::send);
    }

    /** Goes on asking for a producer id, and returns whether it is there. */
    private boolean register(Collection<PartitionQueue> queues) {
        if (registration == null && nextRegistration.hasPassed() && !queues.isEmpty()) {
            var request = new InitProducerIdRequest()
                    .transactionalId(null)
                    .transactionTimeoutMs(Client.REQUEST_TIMEOUT_MS)
                    .producerId(RecordBatch.NO_PRODUCER_ID)
                    .producerEpoch(RecordBatch.NO_PRODUCER_EPOCH);
            registration = client.nodes().anyAtOnce().send(request, responseMs());
        }
        if (registration == null || !registration.isDone()) {
            return false;
        }
        try {
            Client.check(registration.response().errorCode(), null);
            producer = registration.response();
        } catch (ApiException e) {
            nextRegistration = client.clock().deadlineIn(settings.retries().backoffMs());
            if (!ErrorCategories.isTemporary(e.error())) {
                queues.forEach(queue -> fates.lost(queue.clear(), e));
            }
        }
        registration = null;
        return producer != null;
    }

    private void send(int leader, List<PartitionQueue> ready) {
        ready.sort(Comparator.comparingLong(queue -> queue.oldest().number()));
        var data = new ProduceRequest.TopicProduceData()
                .name(topic)
                .topicId(leaders.layouts().get(topic).id());
        Map<Integer, PartitionQueue> sent = new HashMap<>();
        long sizeBytes = 0;
        for (var queue : ready) {
            var batch = queue.batch(producer);
            sizeBytes += batch.remaining();
            if (!sent.isEmpty() && sizeBytes > settings.sizes().requestBytes()) {
                break;
            }
            data.partitionData()
                    .add(new ProduceRequest.PartitionProduceData()
                            .index(queue.partition())
                            .records(RecordBytes.of(batch)));
            queue.sent();
            sent.put(queue.partition(), queue);
        }
        var request = new ProduceRequest()
                .acks((short) settings.acks())
                .timeoutMs(settings.retries().requestMs())
                .topicData(List.of(data));
        int responseMs = settings.acks() == 0 ? InFlightRequest.NO_RESPONSE : responseMs();
        byLeader.put(leader, new Request(client.nodes().to(leader, Lane.RECORDS).send(request, responseMs), sent));
    }

    private int responseMs() {
        return (int) Math.min(Integer.MAX_VALUE, (long) settings.retries().requestMs() + Client.RESPONSE_MARGIN_MS);
    }

    /** Handles the requests that are done, gives up the records whose time is over, and returns whether there were any. */
    boolean collect(Collection<PartitionQueue> queues) {
        var done = byLeader.values().stream()
                .filter(request -> request.exchange().isDone())
                .toList();
        byLeader.values().removeAll(done);
        done.forEach(this::handle);
        boolean hasExpired = false;
        for (var queue : queues) {
            if (queue.oldest() != null && queue.oldest().expiry().hasPassed()) {
                var cause = timeout(queue);
                // A late answer must not be taken for that of the next batch.
                byLeader.values().forEach(request -> request.queues().remove(queue.partition()));
                fates.lost(queue.expire(), cause);
                hasExpired = true;
            }
        }
        return hasExpired || !done.isEmpty();
    }

    private void handle(Request request) {
        var exchange = request.exchange();
        if (exchange.failure() != null) {
            request.queues()
                    .values()
                    .forEach(queue -> fail(queue, exchange.failure(), exchange.wasSent(), exchange.wasSent()));
        } else if (settings.acks() == 0) {
            request.queues().values().forEach(queue -> fates.written(queue.acknowledge()));
        } else {
            for (var answers : exchange.response().responses()) {
                for (var answer : answers.partitionResponses()) {
                    var queue = request.queues().remove(answer.index());
                    if (queue != null) {
                        handle(queue, answer);
                    }
                }
            }
            var omitted = new ApiException(ErrorCode.NETWORK_EXCEPTION, "The response leaves out the partition.");
            request.queues().values().forEach(queue -> fail(queue, omitted, true, true));
        }
    }

    private void handle(PartitionQueue queue, PartitionProduceResponse answer) {
        var error = ErrorCode.of(answer.errorCode());
        var reason = answer.errorMessage() == null ? error.message() : answer.errorMessage();
        var refusal = new ApiException(error, "The leader of " + partition(queue) + " answered: " + reason);
        switch (error) {
            case NONE, DUPLICATE_SEQUENCE_NUMBER -> fates.written(queue.acknowledge());
            case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID -> queue.renumber(refusal.getMessage());
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> {
                if (!queue.split()) {
                    fates.lost(queue.refuse(Set.of()), refusal);
                }
            }
            case INVALID_RECORD, INVALID_TIMESTAMP -> {
                var places = answer.recordErrors().stream().map(BatchIndexAndErrorMessage::batchIndex);
                fates.lost(queue.refuse(places.collect(Collectors.toSet())), refusal);
            }
            default -> fail(queue, refusal, true, error != ErrorCode.NOT_ENOUGH_REPLICAS);
        }
    }

    private void fail(PartitionQueue queue, ApiException cause, boolean counts, boolean mayBeWritten) {
        leaders.doubt();
        if (!queue.retry(cause.getMessage(), counts, mayBeWritten) || !ErrorCategories.isTemporary(cause.error())) {
            fates.lost(queue.refuse(Set.of()), cause);
        }
    }

    private ApiException timeout(PartitionQueue queue) {
        String why;
        if (leaders.outage().isPresent()) {
            why = leaders.outage().orElseThrow();
        } else if (leaders.of(partition(queue)) == TopicLayout.NO_LEADER) {
            why = "The partition has no leader.";
        } else if (settings.idempotent() && producer == null) {
            why = "The cluster gave out no producer id, for which a controller must be active.";
        } else {
            why = queue.lastError() == null
                    ? "The leader did not answer. \"barnabas doctor\" shows the cause."
                    : queue.lastError();
        }
        return new ApiException(
                ErrorCode.REQUEST_TIMED_OUT,
                "There was no acknowledgement from " + partition(queue) + " within "
                        + settings.retries().deliveryMs() + " ms. " + why
                        + (queue.isInDoubt() ? " The oldest records may have been written nevertheless." : ""));
    }

    private TopicPartition partition(PartitionQueue queue) {
        return new TopicPartition(topic, queue.partition());
    }
}
