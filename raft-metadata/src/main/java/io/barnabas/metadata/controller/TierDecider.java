package io.barnabas.metadata.controller;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.message.AlterTierResponse;
import io.barnabas.protocol.metadata.ObjectStoreRecord;
import io.barnabas.protocol.metadata.RetiredFolderRecord;
import io.barnabas.protocol.metadata.TierPointerRecord;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Keeps the pointers to uploaded records: AlterTier (API 1015, our own). A pointer is replaced only by the partition's
 * leader, and only if that has seen the last one.
 */
final class TierDecider {
    private static final int MAX_NAME_LENGTH = 1_024;
    /** While the store fails, a client that creates and deletes tiered topics would fill the metadata with their folders. */
    private static final int MAX_RETIRED = 10_000;

    private TierDecider() {}

    /** @param holdsStarts whether a backup is under way, which must find the records that the groups have not read */
    static Decision<AlterTierResponse> alter(MetadataImage image, AlterTierRequest request, boolean holdsStarts) {
        var refusal = refusal(image, request);
        if (refusal != ErrorCode.NONE) {
            return Decision.nothing(new AlterTierResponse().errorCode(refusal.code()));
        }
        if (!request.storeName().isEmpty()) {
            return nameStore(image.tiers(), request);
        }
        var records = new ArrayList<ApiMessage>();
        var errors = new ArrayList<Short>();
        var seen = new HashSet<PartitionId>();
        for (var change : request.pointers()) {
            var record = decode(change.pointer());
            var error = record == null || !seen.add(new PartitionId(record.topicId(), record.partitionId()))
                    ? ErrorCode.INVALID_REQUEST
                    : replace(image, request.brokerId(), change.leaderEpoch(), record, holdsStarts, records);
            errors.add(error.code());
        }
        request.notedFolders().stream()
                .filter(image.tiers()::isRetired)
                .forEach(folder ->
                        records.add(new RetiredFolderRecord().folder(folder).removed(true)));
        return Decision.divisible(records, new AlterTierResponse().pointerErrors(errors), null);
    }

    private static ErrorCode refusal(MetadataImage image, AlterTierRequest request) {
        if (BrokersDecider.staleness(image, request.brokerId(), request.brokerEpoch()) != null) {
            return ErrorCode.STALE_BROKER_EPOCH;
        }
        if (!BarnabasVersion.TIERED_STORAGE.isEnabled(image)) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        boolean fits = request.pointers().size() + request.notedFolders().size() <= Decision.MAX_RECORDS
                && request.storeName().length() + request.storeUrl().length() <= 2 * MAX_NAME_LENGTH;
        return fits ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST;
    }

    /** A cluster may take another store only while it has no records in the old one. */
    private static Decision<AlterTierResponse> nameStore(TiersImage tiers, AlterTierRequest request) {
        if (tiers.storeName().equals(request.storeName())) {
            return Decision.nothing(new AlterTierResponse());
        }
        if (!tiers.storeName().equals(request.replacedStoreName()) || tiers.pointerCount() > 0) {
            return Decision.nothing(new AlterTierResponse().errorCode(ErrorCode.INVALID_UPDATE_VERSION.code()));
        }
        return new Decision<>(
                List.of(new ObjectStoreRecord().name(request.storeName()).url(request.storeUrl())),
                new AlterTierResponse(),
                "The folder of this cluster in " + request.storeUrl() + " is " + request.storeName());
    }

    private static TierPointerRecord decode(byte[] bytes) {
        try {
            return bytes.length > 4 * MAX_NAME_LENGTH
                    ? null
                    : TierCodec.decode("A pointer", bytes, TierPointerRecord::read);
        } catch (IOException e) {
            return null;
        }
    }

    private static ErrorCode replace(
            MetadataImage image,
            int broker,
            int leaderEpoch,
            TierPointerRecord record,
            boolean holdsStarts,
            List<ApiMessage> records) {
        var topic = image.topics().byId(record.topicId());
        var partition = topic == null ? null : topic.partition(record.partitionId());
        if (partition == null) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        var before = image.tiers().pointer(topic.id(), partition.partition());
        var after = TierPointer.of(record);
        if (after.exists() && after.equals(before)) {
            return ErrorCode.NONE;
        }
        if (partition.leader() != broker || partition.leaderEpoch() != leaderEpoch) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        if (!TiersImage.isTiered(image, topic.name()) || !follows(image.tiers(), before, after)) {
            return ErrorCode.INVALID_UPDATE_VERSION;
        }
        if (after.startOffset() < before.startOffset()
                || after.endOffset() < before.endOffset()
                || after.endOffset() < after.startOffset()
                || after.hasRecords() == after.lastUpload().isEmpty()) {
            return ErrorCode.INVALID_REQUEST;
        }
        // The leader tries again. An outdated pointer is corrected before the partition can be read at all.
        if (holdsStarts && before.exists() && !before.outdated() && after.startOffset() > before.startOffset()) {
            return ErrorCode.OFFSET_NOT_AVAILABLE;
        }
        if (!before.exists() && image.tiers().retiredCount() >= MAX_RETIRED) {
            return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
        }
        records.add(record);
        return ErrorCode.NONE;
    }

    private static boolean follows(TiersImage tiers, TierPointer before, TierPointer after) {
        boolean isItsFolder = before.exists()
                ? after.folder().equals(before.folder())
                : tiers.layout()
                        .filter(layout -> after.folder().startsWith(layout.topics()))
                        .isPresent();
        return isItsFolder && after.revision() == before.revision() + 1;
    }
}
