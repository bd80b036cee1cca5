package io.barnabas.broker.network;

import java.util.concurrent.Executor;

import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.HandlerRegistry;
import io.netty.channel.Channel;

/**
 * Sets up new connections: creates the channel handlers that decode requests, call their handlers and send the
 * responses.
 *
 * @param requestThreads run the handlers of requests that may take long
 * @param registry the handlers of the supported APIs
 */
record ConnectionPipeline(
        NetworkSettings settings,
        ConnectionLimits limits,
        Guards guards,
        Executor requestThreads,
        HandlerRegistry registry,
        FailureLog failures,
        RequestCounts counts) {

    void addTo(Channel channel, Connection connection) {
        var closings = limits.closings();
        var responses = new ResponseSequencer(failures, counts, requestThreads, limits, guards.quotas(), channel);
        var frames = new FrameDecoder(settings.requestMaxBytes(), limits.memory(), responses::takesMore, closings);
        var admission = new Admission(limits.count(), limits.roleOf(connection.listenerName()), closings, () -> {
            frames.use(limits.ofNodes().frames());
            responses.use(limits.ofNodes());
        });
        responses.source(frames);
        AddressGate.addTo(channel, connection, guards.quotas(), limits);
        channel.pipeline().addLast(admission, new IdleCloser(settings.maxIdleMs(), limits.nanoTime()));
        if (!TlsStage.addTo(channel, connection, guards.tls(), limits, requestThreads)) {
            // Under TLS, this would read ciphertext into the frames.
            channel.config().setRecvByteBufAllocator(new FrameReads(frames));
        }
        channel.pipeline().addLast(frames, new RequestDecoder(registry, connection, admission, closings), responses);
    }
}
