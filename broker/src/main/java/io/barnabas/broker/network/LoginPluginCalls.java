package io.barnabas.broker.network;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.net.ssl.SSLSession;

import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.security.principal.LoginPluginLimits;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.ssl.SslHandler;

/** Lets a connection wait for a callback handler or a principal builder, without holding up its thread. */
@SuppressWarnings("FutureReturnValueIgnored") // The outcome goes to the consumers.
final class LoginPluginCalls {
    private LoginPluginCalls() {}

    /**
     * Passes the outcome to one of the consumers, on the connection's thread. A call that has not begun when the time
     * is up or the connection closes is withdrawn.
     *
     * @param failed takes the reason for the log; not called for a connection that has closed. The plugin may still run
     */
    static <T> void await(Channel channel, CompletableFuture<T> call, Consumer<T> answered, Consumer<String> failed) {
        var deadline = channel.eventLoop()
                .schedule(
                        () -> call.completeExceptionally(LoginPluginLimits.tooLate()),
                        LoginPluginLimits.ANSWER_MS,
                        TimeUnit.MILLISECONDS);
        ChannelFutureListener withdraw = closed -> call.cancel(false);
        channel.closeFuture().addListener(withdraw);
        call.whenCompleteAsync(
                (answer, failure) -> {
                    deadline.cancel(false);
                    channel.closeFuture().removeListener(withdraw);
                    if (failure == null) {
                        answered.accept(answer);
                    } else if (!call.isCancelled()) {
                        failed.accept(LoginPluginLimits.forLog(
                                CompletableFutures.unwrap(failure).getMessage()));
                    }
                },
                channel.eventLoop());
    }

    /** Empty on a listener without TLS. */
    static Optional<SSLSession> tlsOf(Channel channel) {
        return Optional.ofNullable(channel.pipeline().get(SslHandler.class))
                .map(ssl -> ssl.engine().getSession());
    }
}
