package io.barnabas.metadata.controller;

import java.util.ArrayList;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.SchemaTopicImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AbandonHistoryRequest;
import io.barnabas.protocol.message.AbandonHistoryResponse;
import io.barnabas.protocol.metadata.ProducerIdsRecord;
import io.barnabas.protocol.metadata.SchemaTopicRecord;
import io.barnabas.protocol.wire.ApiMessage;

/**
 * Prepares metadata from a backup for logs that are newer: AbandonHistory (API 1005, our own). The lost metadata has
 * given out leader epochs and producer ids that this metadata would give out again. Replicas would then take different
 * records for equal, and leaders would drop the records of new producers as duplicates.
 */
final class HistoryDecider {
    private HistoryDecider() {}

    static Decision<AbandonHistoryResponse> abandon(MetadataImage image, AbandonHistoryRequest request) {
        // Half of each range stays, so that the cluster can go on for ever.
        if (request.minLeaderEpoch() > Integer.MAX_VALUE / 2 || request.minProducerId() > Long.MAX_VALUE / 2) {
            return Decision.refused(
                    new AbandonHistoryResponse().errorCode(ErrorCode.INVALID_REQUEST.code()),
                    "Broker " + request.brokerId() + " asks for leader epochs or producer ids that are too large");
        }
        var records = new ArrayList<ApiMessage>();
        if (image.producerIds().nextProducerId() < request.minProducerId()) {
            records.add(new ProducerIdsRecord().brokerId(-1).brokerEpoch(-1).nextProducerId(request.minProducerId()));
        }
        for (var topic : image.topics().all()) {
            for (var partition : topic.partitions()) {
                if (partition.leaderEpoch() < request.minLeaderEpoch()) {
                    if (image.schemaTopic().protects(topic.name())) {
                        records.add(withNewGap(image.schemaTopic(), request.minLeaderEpoch()));
                    }
                    var pointer = image.tiers().pointer(topic.id(), partition.partition());
                    if (pointer.exists()) {
                        // The lost metadata may have named newer uploads, whose local segments are gone.
                        records.add(
                                pointer.markedOutdated().toRecord(new PartitionId(topic.id(), partition.partition())));
                    }
                    records.add(partition
                            .toRecord(topic.id())
                            .leaderEpoch(request.minLeaderEpoch())
                            .partitionEpoch(partition.partitionEpoch() + 1));
                }
            }
        }
        return Decision.divisible(
                records,
                new AbandonHistoryResponse(),
                "Broker " + request.brokerId() + " gives up metadata that this controller does not have. Leader epochs"
                        + " continue from at least " + request.minLeaderEpoch() + ", and producer ids from at least "
                        + request.minProducerId());
    }

    /** The lost metadata may have counted further, so the count gets a new series. No earlier one had this epoch. */
    private static SchemaTopicRecord withNewGap(SchemaTopicImage schemas, int leaderEpoch) {
        var series = new Uuid(schemas.gapSeries().mostSignificantBits(), leaderEpoch);
        return schemas.toRecord().gapSeries(series).gaps(schemas.gaps() + 1);
    }
}
