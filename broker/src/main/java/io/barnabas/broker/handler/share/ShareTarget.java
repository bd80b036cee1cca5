package io.barnabas.broker.handler.share;

import io.barnabas.broker.partition.Partition;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.share.partition.DeliveredRecords;
import io.barnabas.broker.share.partition.SharePartition;
import io.barnabas.broker.share.session.ShareSession;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;

/** One partition of a session during one ShareFetch request. Used on the connection's thread. */
final class ShareTarget {
    final ShareSession.Entry entry;

    /** Null if the topic is unknown. */
    TopicPartition name;

    /** Null if this broker has no replica, or the client may not read it. */
    Partition partition;

    /** Null if the partition cannot be served. */
    SharePartition share;

    DeliveredRecords delivery = DeliveredRecords.NOTHING;

    ShareTarget(ShareSession.Entry entry) {
        this.entry = entry;
    }

    /** Finds the share partition, or else the error. */
    void resolve(ShareRequests requests, RequestContext context, ShareSession session) {
        share = null;
        var topic = requests.cluster().image().topics().byId(entry.id().topicId());
        name = topic == null
                ? null
                : new TopicPartition(topic.name(), entry.id().partition());
        var error = name == null ? ErrorCode.UNKNOWN_TOPIC_ID : requests.check(context, topic, name.partition());
        if (error == ErrorCode.NONE) {
            partition = requests.partitions().find(name);
            if (requests.partitions().isOffline(name)) {
                error = ErrorCode.KAFKA_STORAGE_ERROR;
            } else if (partition == null
                    || !partition.leadership().local()
                    || partition.isStuckInOldEpoch()
                    || !partition.id().topicId().equals(entry.id().topicId())) {
                error = ErrorCode.NOT_LEADER_OR_FOLLOWER;
            } else {
                share = session.shareOf(entry, partition, requests.shares());
            }
        }
        if (error != ErrorCode.NONE) {
            delivery = DeliveredRecords.failed(error);
        }
    }

    /** Takes back the records, which the client will not get. */
    void giveBack(String memberId) {
        if (!delivery.acquired().isEmpty()) {
            DeliveredRecords.drop(delivery.records());
            share.giveBack(memberId, delivery.acquired());
            delivery = DeliveredRecords.NOTHING;
        }
    }
}
