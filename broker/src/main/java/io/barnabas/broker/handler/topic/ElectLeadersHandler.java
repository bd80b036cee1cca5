package io.barnabas.broker.handler.topic;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.ControllerCall;
import io.barnabas.broker.request.ControllerCallHandler;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ElectLeadersRequest;
import io.barnabas.protocol.message.ElectLeadersResponse;
import io.barnabas.protocol.message.ElectLeadersResponse.PartitionResult;
import io.barnabas.protocol.message.ElectLeadersResponse.ReplicaElectionResult;

/**
 * API 43 · ElectLeaders · v0–2. A partition that already has the requested leader gets ELECTION_NOT_NEEDED.
 *
 * <p>v1: unclean elections in addition to preferred ones (KIP-460).
 */
public final class ElectLeadersHandler extends ControllerCallHandler<ElectLeadersRequest, ElectLeadersResponse> {
    public ElectLeadersHandler(ControllerCall<ElectLeadersRequest, ElectLeadersResponse> controller) {
        super(ApiKey.ELECT_LEADERS, Access.cluster(AclOperation.ALTER), Cost.HIGH, Ordering.ONE_AT_A_TIME, controller);
    }

    @Override
    public ElectLeadersResponse failure(RequestContext context, ElectLeadersRequest request, ErrorCode error) {
        var response = new ElectLeadersResponse();
        if (context.apiVersion() >= 1) {
            response.errorCode(error.code());
        }
        if (request.topicPartitions() != null) {
            for (var topic : request.topicPartitions()) {
                var results = new ReplicaElectionResult().topic(topic.topic());
                topic.partitions().forEach(partition -> results.partitionResult()
                        .add(new PartitionResult()
                                .partitionId(partition)
                                .errorCode(error.code())
                                .errorMessage(error.message())));
                response.replicaElectionResults().add(results);
            }
        }
        return response;
    }
}
