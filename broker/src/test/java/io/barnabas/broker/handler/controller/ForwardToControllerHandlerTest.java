package io.barnabas.broker.handler.controller;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.security.principal.ForwardedPrincipals;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.ForwardToControllerRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

class ForwardToControllerHandlerTest {
    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_SERVER_ERROR", "PRINCIPAL_DESERIALIZATION_FAILURE"})
    void aFailureDoesNotLookLikeThatOfAnEarlierRelease(ErrorCode error) {
        var handler = new ForwardToControllerHandler(null, MetadataImage.EMPTY::history, ForwardedPrincipals.NONE);
        var response = handler.failure(
                RequestContext.ofNode(ApiKey.FORWARD_TO_CONTROLLER, (short) 0),
                new ForwardToControllerRequest(),
                error);
        assertEquals(error.code(), response.errorCode());
        assertNotEquals(error.message(), response.errorMessage());
    }
}
