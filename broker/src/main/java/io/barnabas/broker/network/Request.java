package io.barnabas.broker.network;

import io.barnabas.broker.request.Declaration;
import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.HandlerInvoker;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.wire.ApiMessage;
import io.barnabas.protocol.wire.MalformedMessageException;
import io.barnabas.protocol.wire.WireReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A request whose header is parsed, but not its body.
 *
 * @param body null if the version is unknown; {@link Handler#newerVersionResponse} answers such a request
 * @param frame holds the buffers to which the message may refer
 */
record Request(
        RequestContext context,
        Handler<ApiMessage> handler,
        Declaration declaration,
        HandlerInvoker invoker,
        WireReader body,
        Frame frame) {
    private static final Logger LOG = LoggerFactory.getLogger(Request.class);

    /** Parses the body. Call it only once. */
    ApiMessage message() {
        try {
            ApiMessage message = context.api().readRequest(body, context.apiVersion());
            if (body.remaining() > 0) {
                LOG.debug("{} has {} extra bytes at its end, which are ignored", context.describe(), body.remaining());
            }
            return message;
        } catch (MalformedMessageException e) {
            throw new MalformedMessageException(context.describe() + " is malformed: " + e.getMessage());
        }
    }
}
