package io.barnabas.broker.security.principal;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

import io.barnabas.broker.config.ListenerPlugins;
import io.barnabas.broker.job.CompletableFutures;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.time.Timer;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.wire.WireWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Reads at the controller what the principal builder of a broker has serialized. Any thread. */
public final class ForwardedPrincipals {
    /** For a controller without principal builders. */
    public static final ForwardedPrincipals NONE = new ForwardedPrincipals(PrincipalBuilders.NONE, null);

    private static final Logger LOG = LoggerFactory.getLogger(ForwardedPrincipals.class);

    private final PrincipalBuilders builders;
    private final Timer timer;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    public ForwardedPrincipals(PrincipalBuilders builders, Timer timer) {
        this.builders = builders;
        this.timer = timer;
    }

    /**
     * Asks the builder of the listener on which the request has arrived, as Kafka does.
     *
     * @param stated what the other fields of the request say
     */
    public CompletionStage<ClientPrincipal> read(String listener, ClientPrincipal stated, byte[] bytes) {
        var builder = builders.ofListener(listener);
        if (builder == null) {
            // Another format may have groups that an ACL denies, so the name alone would give too many rights.
            return hasDefaultFormat(stated, bytes)
                    ? CompletableFuture.completedFuture(stated)
                    : CompletableFuture.failedFuture(
                            refusal("the listener " + listener + " has no " + ListenerPlugins.BUILDER));
        }
        var answer = builder.ofForwarding().call(stated.text(), () -> builder.read(bytes, stated.proof()));
        var deadline = timer.schedule(
                LoginPluginLimits.ANSWER_MS, () -> answer.completeExceptionally(LoginPluginLimits.tooLate()));
        return answer.handle((principal, failure) -> {
            deadline.cancel();
            if (failure != null) {
                throw refusal(CompletableFutures.unwrap(failure).getMessage());
            }
            return principal;
        });
    }

    /** Whether the bytes begin like version 0 of Kafka's DefaultPrincipalData for this principal. */
    private static boolean hasDefaultFormat(ClientPrincipal stated, byte[] bytes) {
        var writer = new WireWriter();
        writer.int16((short) 0);
        writer.string(stated.type(), true);
        writer.string(stated.name(), true);
        return Arrays.mismatch(writer.toByteArray(), bytes) == writer.sizeBytes();
    }

    /** Kafka's brokers give their clients this error, too. */
    private ApiException refusal(String why) {
        LOG.atLevel(hasWarned.getAndSet(true) ? Level.DEBUG : Level.WARN)
                .log(
                        "Cannot read the principal of a forwarded request (more such lines at DEBUG): {}",
                        LoginPluginLimits.forLog(why));
        return new ApiException(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "The active controller cannot read the client's principal. Its log says why.");
    }
}
