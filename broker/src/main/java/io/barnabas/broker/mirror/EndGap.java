package io.barnabas.broker.mirror;

import java.util.List;
import java.util.function.Consumer;

import io.barnabas.broker.mirror.MirrorRules.Position;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FetchResponse;
import io.barnabas.protocol.message.FetchResponse.PartitionData;
import io.barnabas.protocol.message.ListOffsetsRequest;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.barnabas.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.barnabas.protocol.message.ListOffsetsResponse;
import io.barnabas.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.barnabas.protocol.message.MetadataResponse;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderPartition;
import io.barnabas.protocol.message.OffsetForLeaderEpochRequest.OffsetForLeaderTopic;
import io.barnabas.protocol.message.OffsetForLeaderEpochResponse;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.protocol.wire.RecordBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The compaction of an old Kafka may remove the last batches of a log. The copy would then never reach the source's high
 * watermark. This class checks one such suspicion, and ends the gap with a batch without records. A source with slow
 * remote storage also answers without records, so one empty answer proves nothing. Used in the {@link MirrorMailbox}, while the
 * copy is busy.
 */
final class EndGap {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorManager.class);
    private static final int CONSUMER = -1;
    private static final int PATIENCE_MS = 3_000;

    private final MirrorCopy copy;
    private final MirrorVerdict.FetchFrom leader;
    private final Position at;
    private final SourceCluster source;
    private final MirrorWriter writer;
    private final MirrorMailbox mailbox;
    private final Consumer<MirrorVerdict> done;
    private PartitionData answer;

    /** @param done gets the result of the write; null if no gap was proven, and the copy then says why it waits */
    EndGap(
            MirrorCopy copy,
            SourceCluster source,
            MirrorWriter writer,
            MirrorMailbox mailbox,
            Consumer<MirrorVerdict> done) {
        this.copy = copy;
        this.leader = copy.leader;
        this.at = copy.position();
        this.source = source;
        this.writer = writer;
        this.mailbox = mailbox;
        this.done = done;
    }

    /** Precondition: the copy still has its leader. */
    void check() {
        var request = copy.fetchAlone(copy.request(at, 1), PATIENCE_MS);
        mailbox.await(source.<FetchResponse>askAside(leader.brokerId(), request), this::fetched, this::giveUp);
    }

    private void fetched(FetchResponse response) {
        answer = response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .orElse(null);
        if (answer != null && MirrorRules.showsGap(at, answer, response.throttleTimeMs())) {
            mailbox.await(copy.maxTimestampMs(), this::searchAfter, this::giveUp);
        } else {
            giveUp();
        }
    }

    /** Unlike a Fetch, a search by timestamp fails if the storage is too slow for it. */
    private void searchAfter(long copiedMs) {
        if (copiedMs > mailbox.nowMs()) {
            giveUp("A copied timestamp lies in the future, so newer records cannot be looked for.");
            return;
        }
        var partition = new ListOffsetsPartition()
                .partitionIndex(copy.name().partition())
                .currentLeaderEpoch(leader.leaderEpoch())
                .timestamp(copiedMs + 1);
        var topic = new ListOffsetsTopic().name(copy.name().topic()).partitions(List.of(partition));
        var request = new ListOffsetsRequest().replicaId(CONSUMER).topics(List.of(topic));
        var newer = source.<ListOffsetsResponse>askAside(leader.brokerId(), request)
                .thenApply(response -> response.topics().get(0).partitions().get(0));
        mailbox.await(newer, this::searched, this::giveUp);
    }

    private void searched(ListOffsetsPartitionResponse newer) {
        if (newer.errorCode() != ErrorCode.NONE.code()) {
            giveUp("A search by timestamp fails with " + ErrorCode.of(newer.errorCode()) + ".");
        } else if (newer.offset() >= 0) {
            giveUp("It has one at offset " + newer.offset() + " that is newer than all copied ones.");
        } else {
            lookBelow(leader.leaderEpoch());
        }
    }

    /**
     * The empty batch needs the epoch that its last offset has at the source, or the next Fetch would look like a
     * divergence. That is the lowest epoch that ends at the end of the gap or later.
     *
     * @param epoch one that does
     */
    private void lookBelow(int epoch) {
        if (epoch <= Math.max(0, at.highestEpoch())) {
            confirmTopic(epoch);
            return;
        }
        var partition = new OffsetForLeaderPartition()
                .partition(copy.name().partition())
                .currentLeaderEpoch(leader.leaderEpoch())
                .leaderEpoch(epoch - 1);
        var topic = new OffsetForLeaderTopic().topic(copy.name().topic()).partitions(List.of(partition));
        var request = new OffsetForLeaderEpochRequest().replicaId(CONSUMER).topics(List.of(topic));
        var ends = source.<OffsetForLeaderEpochResponse>ask(leader.brokerId(), request)
                .thenApply(response -> response.topics().get(0).partitions().get(0));
        mailbox.await(
                ends,
                end -> {
                    if (end.errorCode() != ErrorCode.NONE.code() || end.leaderEpoch() >= epoch) {
                        giveUp();
                    } else if (end.leaderEpoch() >= 0 && end.endOffset() >= answer.highWatermark()) {
                        lookBelow(end.leaderEpoch());
                    } else {
                        confirmTopic(epoch);
                    }
                },
                this::giveUp);
    }

    /** These answers may have been about another topic of the same name. */
    private void confirmTopic(int epoch) {
        mailbox.await(
                source.askForMetadata(leader.brokerId(), List.of(copy.name().topic())),
                metadata -> bridge(metadata, epoch),
                this::giveUp);
    }

    private void bridge(MetadataResponse metadata, int epoch) {
        if (metadata.topics().stream().noneMatch(copy.rules::isSameTopic)) {
            giveUp();
            return;
        }
        // Only the last offset: a follower that an earlier leader has fed may have its log end within the gap.
        var batch = new RecordBatchBuilder()
                .baseOffset(answer.highWatermark() - 1)
                .partitionLeaderEpoch(epoch)
                .build();
        writer.take(copy, at, answer.records(RecordBytes.of(batch)), verdict -> {
            if (verdict instanceof MirrorVerdict.Append) {
                LOG.warn(
                        "The source has no records at the offsets {} to {} of {}, at the end of its log. Compaction"
                                + " has probably removed them. The copy goes on after them",
                        at.offset(),
                        answer.highWatermark() - 1,
                        copy.name());
            }
            done.accept(verdict);
        });
    }

    private void giveUp() {
        copy.waiting = copy.whyItStarves();
        done.accept(null);
    }

    private void giveUp(String reason) {
        copy.waiting = copy.whyItStarves() + " " + reason;
        done.accept(null);
    }
}
