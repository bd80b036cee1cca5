package io.barnabas.broker.network;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;

import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.config.ServerTlsFailures;
import io.barnabas.broker.config.TlsListener.ClientCertificates;
import io.barnabas.broker.config.TlsMaterial;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;

/**
 * Acts on the outcome of a TLS handshake: gives the connection the principal of its certificate, or logs why it is
 * closed. No byte passes before that. Used on the connection's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing waits for a close.
final class TlsHandshake extends ChannelInboundHandlerAdapter {
    private final SSLEngine engine;
    private final TlsMaterial material;
    private final Connection connection;
    private final ClosingLog closings;
    private boolean ended;
    private boolean succeeded;

    TlsHandshake(SSLEngine engine, TlsMaterial material, Connection connection, ClosingLog closings) {
        this.engine = engine;
        this.material = material;
        this.connection = connection;
        this.closings = closings;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent outcome)) {
            context.fireUserEventTriggered(event);
        } else if (!ended) {
            ended = true;
            end(context, outcome);
        }
    }

    private void end(ChannelHandlerContext context, SslHandshakeCompletionEvent outcome) {
        if (!outcome.isSuccess()) {
            // Netty's handler sends the alert, and then closes the connection.
            fail(context, outcome.cause());
            return;
        }
        try {
            identify(context.pipeline().get(PrincipalGate.class) != null);
        } catch (SSLException | CertificateException e) {
            fail(context, e);
            context.channel().close();
            return;
        }
        succeeded = true;
        context.fireUserEventTriggered(outcome);
    }

    private void fail(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof ClosedChannelException)) {
            closings.failedLogin(
                    context.channel().remoteAddress(), "SSL handshake failed: " + ServerTlsFailures.explain(cause));
        }
        context.fireUserEventTriggered(new SslHandshakeCompletionEvent(cause));
    }

    /** @param hasBuilder if so, the name only serves to share the connections, and no request is handled with it */
    private void identify(boolean hasBuilder) throws SSLException, CertificateException {
        var shown = certificate();
        if (shown.isEmpty()) {
            return;
        }
        // A resumed session has no check of its own. The JDK takes a certificate of the truststore at any time.
        if (!material.trusted().orElse(List.of()).contains(shown.get())) {
            shown.get().checkValidity();
        }
        if (material.listener().protocol() == SecurityProtocol.SSL) {
            var subject = shown.get().getSubjectX500Principal().getName();
            var user = hasBuilder
                    ? subject
                    : material.principalRules()
                            .userOf(subject)
                            .orElseThrow(() -> new SSLHandshakeException(
                                    "no rule of ssl.principal.mapping.rules applies to " + subject));
            connection.authenticatedAs(ClientPrincipal.user(user, ClientPrincipal.Proof.CREDENTIALS));
        }
    }

    private Optional<X509Certificate> certificate() throws SSLPeerUnverifiedException {
        try {
            return Optional.of((X509Certificate) engine.getSession().getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            if (material.clientCertificates() == ClientCertificates.REQUIRED) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (succeeded) {
            context.fireChannelRead(message);
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    /** Damaged records are a broken connection, and no failure of this node. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.fireExceptionCaught(cause instanceof DecoderException ? new SSLException(cause) : cause);
    }
}
