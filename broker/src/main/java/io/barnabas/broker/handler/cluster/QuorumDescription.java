package io.barnabas.broker.handler.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.barnabas.broker.config.Listener;
import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.controlplane.quorum.QuorumMember;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.quorum.QuorumState;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.DescribeQuorumRequest;
import io.barnabas.protocol.message.DescribeQuorumResponse;
import io.barnabas.protocol.message.DescribeQuorumResponse.Node;
import io.barnabas.protocol.message.DescribeQuorumResponse.PartitionData;
import io.barnabas.protocol.message.DescribeQuorumResponse.ReplicaState;
import io.barnabas.protocol.message.DescribeQuorumResponse.TopicData;
import io.barnabas.protocol.metadata.RegisterControllerRecord;
import io.barnabas.storage.runtime.Clock;

/**
 * Describes the state of the metadata quorum as if it were Kafka's partition {@code __cluster_metadata-0}. Requests for
 * other partitions are refused. Any thread.
 */
public final class QuorumDescription implements ControllerCall<DescribeQuorumRequest, DescribeQuorumResponse> {
    private static final String TOPIC = "__cluster_metadata";
    private static final short FIRST_VERSION_WITH_DIRECTORIES = 2;

    private final Supplier<QuorumState> quorum;
    private final Cluster cluster;
    private final QuorumMember self;
    private final Observers observers;
    private final Clock clock;

    /** @param self this node */
    public QuorumDescription(
            Supplier<QuorumState> quorum, Cluster cluster, QuorumMember self, Observers observers, Clock clock) {
        this.quorum = quorum;
        this.cluster = cluster;
        this.self = self;
        this.observers = observers;
        this.clock = clock;
    }

    @Override
    public CompletionStage<DescribeQuorumResponse> ask(RequestContext context, DescribeQuorumRequest request) {
        if (quorum.get().leaderId() != cluster.brokerId()) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "Only the active controller describes the quorum");
        }
        var response = new DescribeQuorumResponse().errorMessage("");
        boolean isMetadataAlone = request.topics().size() == 1
                && request.topics().get(0).topicName().equals(TOPIC)
                && request.topics().get(0).partitions().size() == 1
                && request.topics().get(0).partitions().get(0).partitionIndex() == 0;
        if (isMetadataAlone) {
            response.topics().add(new TopicData().topicName(TOPIC).partitions(List.of(metadata(context.apiVersion()))));
            if (context.apiVersion() >= FIRST_VERSION_WITH_DIRECTORIES) {
                self.controllers(quorum.get().voters(), cluster.image())
                        .forEach((id, listeners) -> response.nodes().add(node(id, listeners)));
            }
        } else {
            request.topics().forEach(topic -> response.topics().add(unknown(topic)));
        }
        return CompletableFuture.completedFuture(response);
    }

    private PartitionData metadata(short version) {
        var quorum = this.quorum.get();
        var partition = new PartitionData()
                .errorMessage("")
                .leaderId(quorum.leaderId())
                .leaderEpoch((int) quorum.term())
                .highWatermark(quorum.committedIndex() + 1);
        quorum.voters().forEach(id -> partition.currentVoters().add(replica(id, quorum, version)));
        observers.recent().forEach((id, observer) -> {
            if (!quorum.voters().contains(id)) {
                partition.observers().add(observer(id, observer, version));
            }
        });
        return partition;
    }

    private ReplicaState observer(int id, Observers.Observer observer, short version) {
        var replica = new ReplicaState()
                .replicaId(id)
                .logEndOffset(observer.index() + 1)
                .lastFetchTimestamp(observer.heardMs())
                .lastCaughtUpTimestamp(observer.caughtUpMs());
        var broker = cluster.image().cluster().broker(id);
        if (version >= FIRST_VERSION_WITH_DIRECTORIES
                && broker != null
                && !broker.directories().isEmpty()) {
            replica.replicaDirectoryId(broker.directories().get(0));
        }
        return replica;
    }

    private ReplicaState replica(int id, QuorumState quorum, short version) {
        var replica = new ReplicaState().replicaId(id);
        var follower = quorum.followers().get(id);
        if (follower != null) {
            replica.logEndOffset(follower.index() + 1)
                    .lastFetchTimestamp(follower.heardMs())
                    .lastCaughtUpTimestamp(follower.caughtUpMs());
        } else if (id != cluster.brokerId()) {
            replica.logEndOffset(-1);
        } else {
            long nowMs = clock.nowMs();
            replica.logEndOffset(quorum.lastIndex() + 1)
                    .lastFetchTimestamp(nowMs)
                    .lastCaughtUpTimestamp(nowMs);
        }
        if (version >= FIRST_VERSION_WITH_DIRECTORIES
                && cluster.image().features().kraftVersion(self.kraftVersion()) > 0) {
            replica.replicaDirectoryId(id == cluster.brokerId() ? self.directoryId() : directoryOf(id));
        }
        return replica;
    }

    private Uuid directoryOf(int controller) {
        return cluster.image().controllers().all().stream()
                .filter(registered -> registered.controllerId() == controller)
                .map(RegisterControllerRecord::incarnationId)
                .findFirst()
                .orElse(Uuid.ZERO);
    }

    private static Node node(int id, List<Listener> listeners) {
        var node = new Node().nodeId(id);
        listeners.forEach(listener -> node.listeners()
                .add(new DescribeQuorumResponse.Listener()
                        .name(listener.name())
                        .host(listener.host())
                        .port(listener.port())));
        return node;
    }

    private static TopicData unknown(DescribeQuorumRequest.TopicData asked) {
        var topic = new TopicData().topicName(asked.topicName());
        asked.partitions().forEach(partition -> topic.partitions()
                .add(new PartitionData()
                        .partitionIndex(partition.partitionIndex())
                        .errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
                        .errorMessage(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.message())));
        return topic;
    }
}
