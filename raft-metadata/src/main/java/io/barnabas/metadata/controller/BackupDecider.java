package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.RestoredTopic;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.message.AlterBackupResponse;
import io.barnabas.protocol.metadata.BackupRecord;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.tier.BackupAction;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;

/** The controller's part in backups and restores: AlterBackup (API 1019, our own). */
final class BackupDecider {
    private final LogStartHold hold;
    private final RestoredTopicsDecider topics;
    private final RestoredSettingsDecider settings;
    private final SchemaTopicDecider schemas;

    BackupDecider(
            LogStartHold hold,
            RestoredTopicsDecider topics,
            RestoredSettingsDecider settings,
            SchemaTopicDecider schemas) {
        this.schemas = schemas;
        this.hold = hold;
        this.topics = topics;
        this.settings = settings;
    }

    Decision<AlterBackupResponse> alter(MetadataImage image, AlterBackupRequest request) {
        if (BrokersDecider.staleness(image, request.brokerId(), request.brokerEpoch()) != null) {
            return refused(ErrorCode.STALE_BROKER_EPOCH, "Broker " + request.brokerId() + " is not registered.");
        }
        if (!BarnabasVersion.TIERED_STORAGE.isEnabled(image)) {
            return refused(ErrorCode.UNSUPPORTED_VERSION, "The feature barnabas.version is too low for backups.");
        }
        try {
            var decision = decide(image, request);
            return request.validateOnly() ? Decision.nothing(decision.response()) : decision;
        } catch (IllegalArgumentException | MalformedMessageException e) {
            return refused(ErrorCode.INVALID_REQUEST, e.getMessage());
        }
    }

    private Decision<AlterBackupResponse> decide(MetadataImage image, AlterBackupRequest request) {
        return switch (EnumCodes.decode(BackupAction.values(), request.action())) {
            case NONE -> done();
            case HOLD ->
                hold.take(image, request)
                        ? Decision.of(schemas.coverByBackups(image), new AlterBackupResponse())
                        : refused(ErrorCode.CONCURRENT_TRANSACTIONS, "Another broker is making a backup.");
            case CHECK_HOLD ->
                hold.isHeldBy(image, request.holdId())
                        ? done()
                        : refused(
                                ErrorCode.INVALID_UPDATE_VERSION,
                                "Records may have been deleted during the backup, because it took too long or the"
                                        + " controller has changed.");
            case RELEASE -> {
                var response = new AlterBackupResponse().forgotten(!hold.knows(request.holdId()));
                hold.release(request.holdId(), request.goesOn());
                yield Decision.nothing(response);
            }
            case COMMIT -> commit(image, RecordBatchCodec.decode(request.records()));
            case RESTORE_TOPICS -> topics.restore(image, request);
            case RESTORE_SETTINGS ->
                settings.restore(image, RecordBatchCodec.decode(request.records()), request.requester());
            case NOTE_OFFSETS -> noteOffsets(image, request.topicIds());
            case NOTE_FINISHED -> noteFinished(image, request);
        };
    }

    private static Decision<AlterBackupResponse> commit(MetadataImage image, List<ApiMessage> records) {
        if (records.size() != 1
                || !(records.get(0) instanceof BackupRecord backup)
                || BackupName.ofKey(backup.key())
                        .filter(name -> name.cluster().equals(image.tiers().storeName()))
                        .isEmpty()) {
            throw new IllegalArgumentException("The request names no backup of this cluster.");
        }
        // The sweepers may have acted on the index of the newest one. Its time may be that of a wrong clock.
        boolean isOvertaken = image.tiers()
                .newestBackup()
                .filter(newest -> newest.metadataIndex() > backup.metadataIndex()
                        || (newest.metadataIndex() == backup.metadataIndex() && newest.timeMs() > backup.timeMs()))
                .isPresent();
        return isOvertaken
                ? refused(ErrorCode.INVALID_UPDATE_VERSION, "A newer backup was completed meanwhile.")
                : Decision.of(records, new AlterBackupResponse());
    }

    private static Decision<AlterBackupResponse> noteOffsets(MetadataImage image, List<Uuid> topicIds) {
        var records = new ArrayList<ApiMessage>();
        for (var id : topicIds) {
            var restored = image.tiers().origin(id);
            if (restored != null && !restored.hasOffsets()) {
                records.add(restored.toRecord(id).hasOffsets(true));
            }
        }
        return Decision.divisible(records, new AlterBackupResponse(), null);
    }

    /** A restore of some topics cannot finish a whole one, which has more steps. A whole one takes over their topics. */
    private static Decision<AlterBackupResponse> noteFinished(MetadataImage image, AlterBackupRequest request) {
        var records = new ArrayList<ApiMessage>();
        for (var id : request.topicIds()) {
            var restored = image.tiers().origin(id);
            if (restored == null || !restored.backupKey().equals(request.backupKey())) {
                continue;
            }
            if (request.wholeCluster() && !restored.wholeCluster()) {
                records.add(restored.toRecord(id)
                        .finished(true)
                        .wholeCluster(true)
                        .usersIndex(request.withUsers() ? image.index() : RestoredTopic.NO_USERS));
            } else if (request.wholeCluster() == restored.wholeCluster() && !restored.finished()) {
                records.add(restored.toRecord(id).finished(true));
            }
        }
        return Decision.divisible(records, new AlterBackupResponse(), null);
    }

    private static Decision<AlterBackupResponse> done() {
        return Decision.nothing(new AlterBackupResponse());
    }

    private static Decision<AlterBackupResponse> refused(ErrorCode error, String message) {
        return Decision.nothing(
                new AlterBackupResponse().errorCode(error.code()).errorMessage(message));
    }
}
