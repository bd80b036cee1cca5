package io.barnabas.broker.controlplane.channel;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

import io.barnabas.broker.request.Access;
import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.Cost;
import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerRegistry;
import io.barnabas.broker.request.Ordering;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeQuorumRequest;
import io.barnabas.protocol.message.DescribeQuorumResponse;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

class LocalControllerChannelTest {
    /** Otherwise a starting broker would never repeat its first request, and wait for ever. */
    @Test
    void anExceptionOfAHandlerIsAFailedStage() {
        var refuses = new Handler<DescribeQuorumRequest>() {
            @Override
            public ApiKey api() {
                return ApiKey.DESCRIBE_QUORUM;
            }

            @Override
            public Declaration declaration() {
                return new Declaration(Access.FOR_ALL, Cost.HIGH, Ordering.ONE_AT_A_TIME);
            }

            @Override
            public CompletionStage<DescribeQuorumResponse> handle(
                    RequestContext context, DescribeQuorumRequest request) {
                throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER, "not active yet");
            }

            @Override
            public DescribeQuorumResponse failure(
                    RequestContext context, DescribeQuorumRequest request, ErrorCode error) {
                return new DescribeQuorumResponse().errorCode(error.code());
            }
        };
        var channel = new LocalControllerChannel(new HandlerRegistry(List.of(refuses), Authorizer.ALLOW_ALL), () -> 0);

        var asked = channel.ask(new DescribeQuorumRequest()).toCompletableFuture();

        var failure = assertThrows(CompletionException.class, asked::join).getCause();
        assertEquals(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                assertInstanceOf(ApiException.class, failure).error());
    }
}
