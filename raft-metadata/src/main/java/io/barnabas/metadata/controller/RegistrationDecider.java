package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.controller.limits.RegistrationRoom;
import io.barnabas.metadata.controller.mirror.MirrorSupport;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.metadata.image.DirectoryIds;
import io.barnabas.metadata.image.FeaturesImage;
import io.barnabas.metadata.image.LevelRange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.BrokerRegistrationRequest;
import io.barnabas.protocol.message.BrokerRegistrationResponse;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Registers brokers: BrokerRegistration (API 62, v0–4). A new process of a broker starts fenced. If the same process
 * registers again, the broker keeps its state.
 */
final class RegistrationDecider {
    private final String clusterId;
    private final PartitionMoves moves;
    private final Sessions sessions;

    RegistrationDecider(String clusterId, PartitionMoves moves, Sessions sessions) {
        this.clusterId = clusterId;
        this.moves = moves;
        this.sessions = sessions;
    }

    Decision<BrokerRegistrationResponse> register(MetadataImage image, BrokerRegistrationRequest request, long nowMs) {
        var refusal = refusal(image, request, nowMs);
        if (refusal != null) {
            return Decision.refused(
                    new BrokerRegistrationResponse().errorCode(refusal.error().code()),
                    "Broker " + request.brokerId() + " was refused with " + refusal.error() + ": " + refusal.message());
        }
        var existing = image.cluster().broker(request.brokerId());
        var records = new ArrayList<ApiMessage>();
        var record = record(request);
        String note;
        if (existing != null && existing.incarnationId().equals(request.incarnationId())) {
            record.brokerEpoch(existing.epoch())
                    .fenced(existing.fenced())
                    .inControlledShutdown(existing.inControlledShutdown());
            note = "Broker " + existing.id() + " registered again with epoch " + existing.epoch();
        } else {
            record.brokerEpoch(nextEpoch(image));
            endIncarnation(image, existing, request, records);
            note = "Broker " + request.brokerId() + " registered with epoch " + record.brokerEpoch();
        }
        // The registration comes last. If the controller fails before it is committed, the old registration remains
        // valid.
        records.add(record);
        return Decision.divisible(records, new BrokerRegistrationResponse().brokerEpoch(record.brokerEpoch()), note);
    }

    /**
     * Ends the previous process of a broker. If the new process names the epoch of the last registration, the broker
     * was shut down cleanly or is intact (decision 19), and has all records except those in directories that it lacks
     * now. If the broker was unregistered, it may be another machine with an empty disk.
     *
     * @param existing null if the broker is not registered
     */
    private void endIncarnation(
            MetadataImage image, BrokerImage existing, BrokerRegistrationRequest request, List<ApiMessage> records) {
        boolean clean = existing != null && request.previousBrokerEpoch() == existing.epoch();
        if (clean) {
            moves.left(image, request.brokerId(), records);
        } else {
            moves.crashed(image, request.brokerId(), records);
        }
        if (clean) {
            var lost = new ArrayList<>(existing.directories());
            lost.removeAll(request.logDirs());
            if (!lost.isEmpty()) {
                moves.directoriesLost(image.applyAll(records), request.brokerId(), lost, records);
            }
        }
    }

    /**
     * Returns an epoch greater than all earlier ones. The next index may already be the epoch of another registration
     * in the same batch.
     */
    private static long nextEpoch(MetadataImage image) {
        long next = image.index() + 1;
        for (var broker : image.cluster().brokers()) {
            next = Math.max(next, broker.epoch() + 1);
        }
        return next;
    }

    private static RegisterBrokerRecord record(BrokerRegistrationRequest request) {
        var record = new RegisterBrokerRecord()
                .brokerId(request.brokerId())
                .incarnationId(request.incarnationId())
                .rack(request.rack())
                .logDirs(List.copyOf(request.logDirs()));
        for (var listener : request.listeners()) {
            record.endPoints()
                    .add(new RegisterBrokerRecord.BrokerEndpoint()
                            .name(listener.name())
                            .host(listener.host())
                            .port(listener.port())
                            .securityProtocol(listener.securityProtocol()));
        }
        for (var feature : request.features()) {
            record.features()
                    .add(new RegisterBrokerRecord.BrokerFeature()
                            .name(feature.name())
                            .minSupportedVersion(feature.minSupportedVersion())
                            .maxSupportedVersion(feature.maxSupportedVersion()));
        }
        return record;
    }

    private Refusal refusal(MetadataImage image, BrokerRegistrationRequest request, long nowMs) {
        if (!clusterId.equals(request.clusterId())) {
            return new Refusal(
                    ErrorCode.INCONSISTENT_CLUSTER_ID,
                    "Expected cluster ID " + clusterId + ", but got cluster ID " + request.clusterId());
        }
        var existing = image.cluster().broker(request.brokerId());
        if (existing != null
                && sessions.bars(existing, request.logDirs(), nowMs)
                && !existing.incarnationId().equals(request.incarnationId())) {
            return new Refusal(
                    ErrorCode.DUPLICATE_BROKER_REGISTRATION,
                    "Another broker with this id is alive. If this broker was restarted, it can register once the "
                            + "session of its earlier process has expired");
        }
        if (request.isMigratingZkBroker()) {
            return new Refusal(
                    ErrorCode.BROKER_ID_NOT_REGISTERED, "Controller does not support registering ZK brokers.");
        }
        var refusal = directoriesRefusal(image, request);
        if (refusal != null) {
            return refusal;
        }
        if (request.listeners().isEmpty()) {
            return invalid("No listeners found.");
        }
        refusal = featuresRefusal(image.features(), request);
        if (refusal == null) {
            refusal = RegistrationRoom.refusal(image, existing == null ? null : existing.toRecord(), record(request));
        }
        return refusal != null ? refusal : MirrorSupport.refusalOfBroker(image, request);
    }

    private static Refusal directoriesRefusal(MetadataImage image, BrokerRegistrationRequest request) {
        if (request.logDirs().isEmpty()) {
            return invalid("No directories specified in request");
        }
        for (var directory : request.logDirs()) {
            if (DirectoryIds.isReserved(directory)) {
                return invalid("Reserved directory ID in request");
            }
        }
        if (new HashSet<>(request.logDirs()).size() != request.logDirs().size()) {
            return invalid("Duplicate directory ID in request");
        }
        for (var broker : image.cluster().brokers()) {
            for (var directory : broker.directories()) {
                if (broker.id() != request.brokerId() && request.logDirs().contains(directory)) {
                    return invalid("Broker " + broker.id() + " is already registered with directory " + directory);
                }
            }
        }
        return null;
    }

    private static Refusal featuresRefusal(FeaturesImage features, BrokerRegistrationRequest request) {
        var supported = new HashMap<String, LevelRange>();
        for (var feature : request.features()) {
            supported.put(feature.name(), new LevelRange(feature.minSupportedVersion(), feature.maxSupportedVersion()));
        }
        for (var entry : supported.entrySet()) {
            short level = features.level(entry.getKey());
            if (!entry.getValue().contains(level)) {
                return unsupported(entry.getKey(), level, entry.getValue());
            }
        }
        if (!supported.containsKey(FeaturesImage.METADATA_VERSION)) {
            return invalid("Request features do not contain '" + FeaturesImage.METADATA_VERSION + "'");
        }
        for (var entry : features.levels().entrySet()) {
            if (!supported.containsKey(entry.getKey())) {
                return unsupported(entry.getKey(), entry.getValue(), LevelRange.NONE);
            }
        }
        return null;
    }

    private static Refusal unsupported(String feature, short level, LevelRange range) {
        if (feature.equals(BarnabasVersion.FEATURE) && level > range.highest()) {
            return new Refusal(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The broker runs an earlier release, which cannot read metadata of " + feature + " " + level
                            + ". Start it with the release of the other nodes.");
        }
        return new Refusal(
                ErrorCode.UNSUPPORTED_VERSION,
                "Unable to register because the broker does not support finalized version " + level + " of " + feature
                        + ". The broker wants a version between " + range.lowest() + " and " + range.highest()
                        + ", inclusive.");
    }

    private static Refusal invalid(String message) {
        return new Refusal(ErrorCode.INVALID_REGISTRATION, message);
    }
}
