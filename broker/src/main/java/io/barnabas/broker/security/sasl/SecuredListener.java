package io.barnabas.broker.security.sasl;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.SecurityProtocol;
import io.barnabas.broker.plugin.PluginThreads;
import io.barnabas.broker.security.principal.ForeignBuilder;
import io.barnabas.broker.security.sasl.mechanism.ServerMechanism;
import io.barnabas.storage.runtime.Clock;

/**
 * How clients log in on a listener with TLS, SASL or both.
 *
 * @param mechanisms by name; empty without SASL
 * @param builder null if the listener has no principal builder
 * @param maxFrameBytes {@code sasl.server.max.receive.size}
 * @param refusalDelayMs {@code connection.failed.authentication.delay.ms}
 */
public record SecuredListener(
        SecurityProtocol protocol,
        Map<String, Offer> mechanisms,
        ForeignBuilder builder,
        int maxFrameBytes,
        long refusalDelayMs,
        LoginCounts counts,
        Clock clock) {

    /**
     * A mechanism of a listener.
     *
     * @param maxSessionMs {@code connections.max.reauth.ms}; no limit unless it is positive
     * @param pluginThreads run its dialogs; null if no plugin takes part in them
     */
    public record Offer(ServerMechanism server, long maxSessionMs, PluginThreads pluginThreads) {
        void close() {
            if (pluginThreads == null) {
                server.close();
            } else {
                pluginThreads.closeWith(server::close);
            }
        }

        /** How long a session lasts that begins now; empty for ever. */
        OptionalLong lifetimeMs(long expiresAtMs, long nowMs) {
            if (maxSessionMs <= 0 && expiresAtMs == Long.MAX_VALUE) {
                return OptionalLong.empty();
            }
            long mostMs = maxSessionMs > 0 ? Math.min(maxSessionMs, BrokerConfig.NEVER_MS) : BrokerConfig.NEVER_MS;
            return OptionalLong.of(Math.min(mostMs, Math.max(expiresAtMs, nowMs) - nowMs));
        }
    }

    /** The time by which sessions end. */
    public long nanoTime() {
        return clock.nanoTime();
    }

    List<String> mechanismNames() {
        return List.copyOf(mechanisms.keySet());
    }
}
