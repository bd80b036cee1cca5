package io.barnabas.broker.handler.security;

import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.controlplane.Cluster;
import io.barnabas.broker.request.AbstractHandler;
import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.metadata.image.ScramImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeUserScramCredentialsRequest;
import io.barnabas.protocol.message.DescribeUserScramCredentialsResponse;
import io.barnabas.protocol.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import io.barnabas.protocol.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;

/** API 50 · DescribeUserScramCredentials · v0. Shows mechanisms and iterations, but neither salts nor keys. */
final class DescribeUserScramCredentialsHandler extends AbstractHandler<DescribeUserScramCredentialsRequest> {
    private final Cluster cluster;

    DescribeUserScramCredentialsHandler(Cluster cluster) {
        super(
                ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
                Access.cluster(AclOperation.DESCRIBE),
                Cost.HIGH,
                Ordering.ONE_AT_A_TIME);
        this.cluster = cluster;
    }

    @Override
    public CompletionStage<DescribeUserScramCredentialsResponse> handle(
            RequestContext context, DescribeUserScramCredentialsRequest request) {
        var scram = cluster.image().scram();
        var timesAsked = new LinkedHashMap<String, Integer>();
        if (request.users() == null || request.users().isEmpty()) {
            scram.users().forEach(user -> timesAsked.put(user, 1));
        } else {
            request.users().forEach(user -> timesAsked.merge(user.name(), 1, Integer::sum));
        }
        var response = new DescribeUserScramCredentialsResponse();
        timesAsked.forEach((user, times) -> response.results().add(result(scram, user, times > 1)));
        return CompletableFuture.completedFuture(response);
    }

    private static DescribeUserScramCredentialsResult result(ScramImage scram, String user, boolean isDuplicate) {
        var result = new DescribeUserScramCredentialsResult().user(user);
        if (isDuplicate) {
            return result.errorCode(ErrorCode.DUPLICATE_RESOURCE.code())
                    .errorMessage(
                            "Cannot describe SCRAM credentials for the same user twice in a single request: " + user);
        } else if (scram.credentials(user).isEmpty()) {
            return result.errorCode(ErrorCode.RESOURCE_NOT_FOUND.code())
                    .errorMessage("Attempt to describe a user credential that does not exist: " + user);
        }
        return result.credentialInfos(scram.credentials(user).stream()
                .map(credential ->
                        new CredentialInfo().mechanism(credential.mechanism()).iterations(credential.iterations()))
                .toList());
    }

    @Override
    public DescribeUserScramCredentialsResponse failure(
            RequestContext context, DescribeUserScramCredentialsRequest request, ErrorCode error) {
        var response = new DescribeUserScramCredentialsResponse()
                .errorCode(error.code())
                .errorMessage(error.message());
        if (request.users() != null) {
            // As in Kafka, the results do not name the users.
            request.users().forEach(user -> response.results()
                    .add(new DescribeUserScramCredentialsResult()
                            .errorCode(error.code())
                            .errorMessage(null)));
        }
        return response;
    }
}
