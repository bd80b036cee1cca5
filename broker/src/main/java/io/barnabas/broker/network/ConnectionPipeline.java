package io.barnabas.broker.network;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

import io.barnabas.broker.network.admission.AddressGate;
import io.barnabas.broker.network.admission.ConnectionAdmission;
import io.barnabas.broker.network.admission.LoginQueue;
import io.barnabas.broker.network.admission.PreAuthHandler;
import io.barnabas.broker.network.socket.TcpCork;
import io.barnabas.broker.request.ClientObserver;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.FailureLog;
import io.barnabas.broker.request.HandlerRegistry;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;

/**
 * Sets up new connections: creates the channel handlers that let clients log in, decode requests, call their handlers
 * and send the responses.
 *
 * @param requests runs the handlers of requests that may take long
 * @param registry the handlers of the supported APIs
 * @param logins runs the steps of handshakes and logins
 */
record ConnectionPipeline(
        NetworkSettings settings,
        ConnectionLimits limits,
        ListenerGuards guards,
        RequestQueue requests,
        HandlerRegistry registry,
        FailureLog failures,
        RequestCounts counts,
        LoginQueue logins) {

    void addTo(Channel channel, Connection connection) {
        var traffic = counts.ofListener(connection.listenerName());
        traffic.connected(connection);
        channel.closeFuture().addListener(closed -> traffic.disconnected(connection));
        connection.observedBy(registry.observer());
        connection.auditedBy(guards.audit());
        var closings = limits.closings().of(connection);
        var secured = guards.logins().ofListener(connection.listenerName());
        Executor loginThread = secured == null
                ? step -> requests.add(connection.principal().text(), step)
                : logins.of(channel, connection);
        var responses = new ResponseSequencer(failures, counts, requests, limits, guards.quotas(), channel, connection);
        var gate = secured == null || !secured.protocol().usesSasl()
                ? null
                : new LoginGate(secured, registry, connection, loginThread, closings, responses);
        var builder = gate == null ? guards.logins().builders().ofListener(connection.listenerName()) : null;
        var naming = builder == null ? null : new PrincipalGate(builder, connection, closings);
        var takesMore = takesMore(gate, naming, responses);
        var frames = new FrameDecoder(settings.requestMaxBytes(), limits.memory(), takesMore, closings);
        var role = limits.roleOf(connection.listenerName());
        var admission = new ConnectionAdmission(limits.count(), connection, role, secured != null, closings, () -> {
            connection.observedBy(ClientObserver.NONE);
            frames.use(limits.ofNodes().frames());
            responses.use(limits.ofNodes());
            TcpCork.addTo(channel);
            // A failover begins when the connections of a node have closed.
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        });
        var decoder = new RequestDecoder(
                registry,
                connection,
                admission,
                closings,
                responses,
                limits.memory().unread());
        responses.source(frames, decoder.leftovers());
        frames.ownedBy(connection);

        var pipeline = channel.pipeline();
        var counts = guards.quotas().connections(limits.ofController() == limits);
        AddressGate.addTo(channel, connection, counts, limits.roleOf(connection.listenerName()), closings);
        pipeline.addLast(admission, new IdleCloser(settings.maxIdleMs(), limits.nanoTime()));
        if (!TlsStage.addTo(channel, connection, frames, guards.tls(), limits, loginThread)) {
            // Under TLS, this would read ciphertext into the frames.
            channel.config().setRecvByteBufAllocator(new FrameReads(frames));
        }
        var stranger = secured == null
                ? null
                : new PreAuthHandler(
                        limits.strangers(connection.listenerName(), secured.maxFrameBytes()),
                        secured,
                        connection.clientAddress(),
                        admission,
                        closings);
        if (stranger != null) {
            pipeline.addLast(stranger);
        }
        pipeline.addLast(frames);
        if (gate != null) {
            gate.behind(admission, stranger, frames);
            pipeline.addLast(gate);
        } else if (naming != null) {
            pipeline.addLast(naming);
        }
        pipeline.addLast(new HalfClosure(connection, frames, responses, takesMore), decoder, responses);
    }

    /** A connection has at most one of the gates. */
    private static BooleanSupplier takesMore(LoginGate gate, PrincipalGate naming, ResponseSequencer responses) {
        if (gate != null) {
            return () -> gate.takesMore() && responses.takesMore();
        }
        return naming == null ? responses::takesMore : () -> naming.takesMore() && responses.takesMore();
    }
}
