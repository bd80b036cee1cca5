package io.barnabas.broker.security.sasl.mechanism;

import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.security.sasl.SaslException;

import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.security.principal.LoginPluginLimits;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides what the client and the log learn when a plugin throws during a login. */
public final class PluginRefusals {
    private static final Logger LOG = LoggerFactory.getLogger(PluginRefusals.class);
    private static final String FOR_CLIENTS = "org.apache.kafka.common.errors.SaslAuthenticationException";
    private static final int MOST_CAUSES = 5;

    private PluginRefusals() {}

    /** As in Kafka, only one kind of exception has a text for the client. The others may quote secrets, so they are logged only at DEBUG. */
    public static Refusal of(PluginException failure) {
        if (failure.getCause() == null) {
            return new Refusal(null, failure.getMessage());
        }
        LOG.debug("A login has failed: {}", LoginPluginLimits.forLog(failure.getMessage()));
        var causes = Stream.iterate(failure.getCause(), Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .map(cause -> cause instanceof LinkageError
                        ? cause.toString()
                        : cause.getClass().getSimpleName())
                .collect(Collectors.joining(" after ", "the plugin has ended it with ", ""));
        return failure.thrown(FOR_CLIENTS)
                .map(thrown -> LoginPluginLimits.shortened(Objects.toString(thrown.getMessage(), "")))
                .map(text -> new Refusal(text, LoginPluginLimits.forLog(causes + ": " + text)))
                .orElseGet(() -> new Refusal(
                        failure.getCause() instanceof SaslException ? "" : null, LoginPluginLimits.forLog(causes)));
    }
}
