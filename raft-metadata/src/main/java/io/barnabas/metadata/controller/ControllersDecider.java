package io.barnabas.metadata.controller;

import java.util.List;
import java.util.Optional;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.decision.Refusal;
import io.barnabas.metadata.controller.limits.RegistrationRoom;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ControllerRegistrationRequest;
import io.barnabas.protocol.message.ControllerRegistrationResponse;
import io.barnabas.protocol.message.UnregisterControllerRequest;
import io.barnabas.protocol.message.UnregisterControllerResponse;
import io.barnabas.protocol.metadata.RegisterControllerRecord;
import io.barnabas.protocol.metadata.UnregisterControllerRecord;

/**
 * Registers and unregisters controllers: ControllerRegistration (API 70, v0), UnregisterController (API 94, v0). All nodes
 * learn the addresses and the supported feature levels of the controllers from these records. The incarnation id of a controller is the id of its metadata directory, which changes only if the disk
 * is replaced.
 */
final class ControllersDecider {
    private final int nodeId;

    /** @param nodeId the id of the controller's own node */
    ControllersDecider(int nodeId) {
        this.nodeId = nodeId;
    }

    Decision<ControllerRegistrationResponse> register(MetadataImage image, ControllerRegistrationRequest request) {
        var record = record(request);
        var known = Optional.ofNullable(image.controllers().byId(request.controllerId()));
        if (record.features().isEmpty()) {
            // AddRaftVoter does not say what the new voter supports; it has registered that itself.
            known.filter(earlier -> earlier.incarnationId().equals(record.incarnationId()))
                    .ifPresent(earlier -> record.features(earlier.features()));
        }
        var response = new ControllerRegistrationResponse();
        if (known.isPresent() && known.get().equals(record)) {
            return Decision.nothing(response);
        }
        var full = RegistrationRoom.refusal(image, known.orElse(null), record);
        if (full != null) {
            return Decision.refused(
                    response.errorCode(full.error().code()).errorMessage(full.message()),
                    "Controller " + record.controllerId() + " was refused: " + full.message());
        }
        var note = known.isEmpty() || known.get().incarnationId().equals(record.incarnationId())
                ? "Controller " + record.controllerId() + " is registered"
                : "Controller " + record.controllerId() + " has lost its metadata: its directory is "
                        + record.incarnationId() + " and was " + known.get().incarnationId()
                        + ". It votes again after it has caught up";
        return new Decision<>(List.of(record), response, note);
    }

    Decision<UnregisterControllerResponse> unregister(MetadataImage image, UnregisterControllerRequest request) {
        int id = request.controllerId();
        var refusal = refusal(image, id);
        if (refusal != null) {
            return Decision.refused(
                    new UnregisterControllerResponse()
                            .errorCode(refusal.error().code())
                            .errorMessage(refusal.message()),
                    "UnregisterController was refused: " + refusal.message());
        }
        return new Decision<>(
                List.of(new UnregisterControllerRecord().controllerId(id)),
                new UnregisterControllerResponse(),
                "Controller " + id + " is no longer registered");
    }

    private Refusal refusal(MetadataImage image, int id) {
        if (id == nodeId) {
            return Refusal.invalidRequest("Controller cannot unregister itself while it is active.");
        }
        if (!image.features().unregistersControllers()) {
            return new Refusal(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "The current MetadataVersion is too old to support controller unregistration.");
        }
        return image.controllers().byId(id) != null
                ? null
                : new Refusal(
                        ErrorCode.CONTROLLER_ID_NOT_REGISTERED,
                        "Controller ID " + id + " is not currently registered.");
    }

    private static RegisterControllerRecord record(ControllerRegistrationRequest request) {
        var record = new RegisterControllerRecord()
                .controllerId(request.controllerId())
                .incarnationId(request.incarnationId())
                .zkMigrationReady(request.zkMigrationReady());
        request.listeners().forEach(listener -> record.endPoints()
                .add(new RegisterControllerRecord.ControllerEndpoint()
                        .name(listener.name())
                        .host(listener.host())
                        .port(listener.port())
                        .securityProtocol(listener.securityProtocol())));
        request.features().forEach(feature -> record.features()
                .add(new RegisterControllerRecord.ControllerFeature()
                        .name(feature.name())
                        .minSupportedVersion(feature.minSupportedVersion())
                        .maxSupportedVersion(feature.maxSupportedVersion())));
        return record;
    }
}
