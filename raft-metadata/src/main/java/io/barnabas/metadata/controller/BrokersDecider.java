package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AllocateProducerIdsRequest;
import io.barnabas.protocol.message.AllocateProducerIdsResponse;
import io.barnabas.protocol.message.BrokerHeartbeatRequest;
import io.barnabas.protocol.message.BrokerHeartbeatResponse;
import io.barnabas.protocol.message.UnregisterBrokerRequest;
import io.barnabas.protocol.message.UnregisterBrokerResponse;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.ProducerIdsRecord;
import io.barnabas.protocol.metadata.UnregisterBrokerRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Manages registered brokers: BrokerHeartbeat (API 63, v0–2), UnregisterBroker (API 64, v0), AllocateProducerIds (API
 * 67, v0), and the fencing of brokers that send no heartbeats.
 */
final class BrokersDecider {
    private static final int PRODUCER_IDS_PER_BLOCK = 1_000;
    private static final byte FENCE = 1;
    private static final byte UNFENCE = -1;
    private static final byte ENTER_CONTROLLED_SHUTDOWN = 1;

    /** The state of a broker's registration. */
    private enum State {
        FENCED,
        UNFENCED,
        CONTROLLED_SHUTDOWN,
        SHUTDOWN_NOW
    }

    private final PartitionMoves moves;
    private final Sessions sessions;

    BrokersDecider(PartitionMoves moves, Sessions sessions) {
        this.moves = moves;
        this.sessions = sessions;
    }

    /** Returns Kafka's reason why a request does not come from the broker's current registration; null if it does. */
    static String staleness(MetadataImage image, int broker, long epoch) {
        var registered = image.cluster().broker(broker);
        if (registered == null) {
            return "No broker registration found for broker id " + broker;
        }
        return registered.epoch() == epoch
                ? null
                : "Expected broker epoch " + registered.epoch() + ", but got broker epoch " + epoch;
    }

    Decision<BrokerHeartbeatResponse> heartbeat(MetadataImage image, BrokerHeartbeatRequest request, long nowMs) {
        String stale = staleness(image, request.brokerId(), request.brokerEpoch());
        if (stale != null) {
            return Decision.nothing(new BrokerHeartbeatResponse().errorCode(ErrorCode.STALE_BROKER_EPOCH.code()));
        }
        var broker = image.cluster().broker(request.brokerId());
        boolean caughtUp = isCaughtUp(image, broker, request.currentMetadataOffset());
        var state = state(broker);
        if (state == State.CONTROLLED_SHUTDOWN) {
            // The broker has received a response, so its leaderships have moved. This image contains these changes.
            sessions.shuttingDown(broker, image.index());
        }
        var next = next(image, broker, state, request, caughtUp);
        var records = new ArrayList<ApiMessage>();
        if (state != next) {
            addRecords(image, broker, next, records);
        }
        sessions.heard(broker, request.currentMetadataOffset(), nowMs);
        if (next == State.SHUTDOWN_NOW) {
            // End the session now, so that the broker can register again without waiting for it to expire.
            sessions.end(broker);
        }
        addDirectoryRecords(image, broker, request, records);
        var response = new BrokerHeartbeatResponse()
                .isCaughtUp(caughtUp)
                .isFenced(next == State.FENCED || next == State.SHUTDOWN_NOW)
                .shouldShutDown(next == State.SHUTDOWN_NOW);
        String note = state == next ? null : "Broker " + broker.id() + " changed from " + state + " to " + next;
        return Decision.divisible(records, response, note);
    }

    /**
     * Whether the broker has applied the metadata up to its own registration. The broker's epoch can be greater than
     * the index of any metadata so far, so this uses the lower of the two.
     */
    private static boolean isCaughtUp(MetadataImage image, BrokerImage broker, long index) {
        return index >= Math.min(broker.epoch(), image.index());
    }

    private static State state(BrokerImage broker) {
        if (broker.fenced()) {
            return State.FENCED;
        }
        return broker.inControlledShutdown() ? State.CONTROLLED_SHUTDOWN : State.UNFENCED;
    }

    private State next(
            MetadataImage image, BrokerImage broker, State state, BrokerHeartbeatRequest request, boolean caughtUp) {
        switch (state) {
            case FENCED:
                if (request.wantShutDown()) {
                    return State.SHUTDOWN_NOW;
                }
                // A broker that was in controlled shutdown must register again before it is unfenced.
                boolean welcome = !request.wantFence() && caughtUp && !broker.inControlledShutdown();
                return welcome ? State.UNFENCED : State.FENCED;
            case UNFENCED:
                if (request.wantFence()) {
                    return request.wantShutDown() ? State.SHUTDOWN_NOW : State.FENCED;
                }
                if (!request.wantShutDown()) {
                    return State.UNFENCED;
                }
                return image.topics().ledBy(broker.id()) > 0 ? State.CONTROLLED_SHUTDOWN : State.SHUTDOWN_NOW;
            default:
                boolean free = image.topics().ledBy(broker.id()) == 0 && sessions.mayShutDown(broker, image);
                return free ? State.SHUTDOWN_NOW : State.CONTROLLED_SHUTDOWN;
        }
    }

    /**
     * If the broker is to be fenced, its partitions change first and its registration last. If the controller fails in
     * between, the next heartbeat repeats the change. If the broker is to be unfenced, the registration changes first,
     * because a fenced broker must not lead. A new controller then elects the missing leaders.
     */
    private void addRecords(MetadataImage image, BrokerImage broker, State next, List<ApiMessage> records) {
        switch (next) {
            case UNFENCED:
                records.add(change(broker).fenced(UNFENCE));
                moves.returned(image, broker.id(), records);
                break;
            case CONTROLLED_SHUTDOWN:
                moves.left(image, broker.id(), records);
                records.add(change(broker).inControlledShutdown(ENTER_CONTROLLED_SHUTDOWN));
                break;
            case SHUTDOWN_NOW:
                dismiss(image, broker, records);
                break;
            default:
                fence(image, broker, records);
        }
    }

    /**
     * Fences a broker until its next process registers. If the active controller has changed, the broker may send an
     * earlier heartbeat again, and that must not unfence it.
     */
    private void dismiss(MetadataImage image, BrokerImage broker, List<ApiMessage> records) {
        if (!broker.fenced()) {
            moves.left(image, broker.id(), records);
        }
        if (!broker.fenced() || !broker.inControlledShutdown()) {
            records.add(change(broker).fenced(FENCE).inControlledShutdown(ENTER_CONTROLLED_SHUTDOWN));
        }
    }

    private void fence(MetadataImage image, BrokerImage broker, List<ApiMessage> records) {
        if (!broker.fenced()) {
            moves.left(image, broker.id(), records);
            records.add(change(broker).fenced(FENCE));
        }
    }

    private static BrokerRegistrationChangeRecord change(BrokerImage broker) {
        return new BrokerRegistrationChangeRecord().brokerId(broker.id()).brokerEpoch(broker.epoch());
    }

    private void addDirectoryRecords(
            MetadataImage image, BrokerImage broker, BrokerHeartbeatRequest request, List<ApiMessage> records) {
        var lost = new ArrayList<Uuid>(broker.directories());
        lost.retainAll(request.offlineLogDirs());
        if (!lost.isEmpty()) {
            moves.directoriesLost(image.applyAll(records), broker.id(), lost, records);
            var left = new ArrayList<>(broker.directories());
            left.removeAll(lost);
            records.add(change(broker).logDirs(left));
        }
        if (image.features().tracksCordonedDirectories() && cordonsOthers(broker, request.cordonedLogDirs())) {
            records.add(change(broker).cordonedLogDirs(request.cordonedLogDirs()));
        }
    }

    /**
     * Whether the cordoned directories in a heartbeat differ from the registered ones.
     *
     * @param reported the directories in the heartbeat; null if the broker does not report them
     */
    private static boolean cordonsOthers(BrokerImage broker, List<Uuid> reported) {
        var known = broker.cordonedDirectories();
        return reported != null && (known == null || !Set.copyOf(known).equals(Set.copyOf(reported)));
    }

    Decision<UnregisterBrokerResponse> unregister(MetadataImage image, UnregisterBrokerRequest request) {
        var broker = image.cluster().broker(request.brokerId());
        if (broker == null) {
            return Decision.nothing(new UnregisterBrokerResponse()
                    .errorCode(ErrorCode.BROKER_ID_NOT_REGISTERED.code())
                    .errorMessage("Broker ID " + request.brokerId() + " is not currently registered"));
        }
        var records = new ArrayList<ApiMessage>();
        moves.left(image, broker.id(), records);
        records.add(new UnregisterBrokerRecord().brokerId(broker.id()).brokerEpoch(broker.epoch()));
        return Decision.divisible(
                records, new UnregisterBrokerResponse(), "Broker " + broker.id() + " is no longer registered");
    }

    /**
     * Elects leaders for partitions without one. An earlier controller may have failed after it unfenced a broker and
     * before it elected that broker.
     */
    Decision<Void> electMissingLeaders(MetadataImage image) {
        var records = new ArrayList<ApiMessage>();
        moves.electMissingLeaders(image, records);
        return Decision.divisible(records, null, null);
    }

    /**
     * Fences one broker that sent no heartbeat during its session timeout, or whose process has ended. Returns no
     * records if there is none.
     */
    Decision<Void> fenceSilent(MetadataImage image, long nowMs) {
        for (var broker : image.cluster().brokers()) {
            if (!broker.fenced() && !sessions.isAlive(broker, nowMs)) {
                var records = new ArrayList<ApiMessage>();
                fence(image, broker, records);
                var reason = sessions.hasEnded(broker)
                        ? " has ended: it closed all its connections, and its port refuses new ones"
                        : " sent no heartbeat for " + sessions.timeoutMs() + " ms (broker.session.timeout.ms)";
                sessions.end(broker);
                return Decision.divisible(records, null, "Broker " + broker.id() + reason + ". It is fenced");
            }
        }
        return Decision.nothing(null);
    }

    Decision<AllocateProducerIdsResponse> allocateProducerIds(MetadataImage image, AllocateProducerIdsRequest request) {
        String stale = staleness(image, request.brokerId(), request.brokerEpoch());
        if (stale != null) {
            return Decision.refused(
                    new AllocateProducerIdsResponse().errorCode(ErrorCode.STALE_BROKER_EPOCH.code()),
                    "AllocateProducerIds was refused: " + stale);
        }
        long first = image.producerIds().nextProducerId();
        if (first > Long.MAX_VALUE - PRODUCER_IDS_PER_BLOCK) {
            return Decision.refused(
                    new AllocateProducerIdsResponse().errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code()),
                    "No producer ids are left");
        }
        var record = new ProducerIdsRecord()
                .brokerId(request.brokerId())
                .brokerEpoch(request.brokerEpoch())
                .nextProducerId(first + PRODUCER_IDS_PER_BLOCK);
        return Decision.of(
                List.of(record),
                new AllocateProducerIdsResponse().producerIdStart(first).producerIdLen(PRODUCER_IDS_PER_BLOCK));
    }
}
