package io.barnabas.broker.network.tls;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

import io.barnabas.broker.client.security.SettingsException;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.TlsChangeCheck;
import io.barnabas.broker.config.TlsListener;
import io.barnabas.broker.text.TerminalEscapes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a request for TLS settings or stores that a listener would not take. Whoever sends it can name any file, so
 * the answer is the same for all mistakes, and only the log has the reason. Any thread.
 */
public final class RequestedRenewals implements TlsChangeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(RequestedRenewals.class);
    private static final Pattern OF_STORE = Pattern.compile("ssl\\.(key|keystore|truststore)\\..+");

    private final NodeTls listeners;
    private final Collection<AdminTls> endpoints;

    public RequestedRenewals(NodeTls listeners, Collection<AdminTls> endpoints) {
        this.listeners = listeners;
        this.endpoints = endpoints;
    }

    @Override
    public Optional<String> refusal(BrokerConfig next, Set<String> keys, boolean validateOnly) {
        var askedAgain = new ArrayList<KeyStoreRenewal>();
        for (var entry : settingsIn(next).entrySet()) {
            var renewal = entry.getKey();
            var listener = entry.getValue();
            boolean isUnchanged = renewal.hasSettings(listener);
            // A damaged file must not prevent the change of a key that has nothing to do with it.
            if (isUnchanged && !namesStore(keys, listener)) {
                continue;
            }
            try {
                renewal.check(listener);
            } catch (SettingsException e) {
                LOG.warn(
                        "Refusing new TLS settings for the listener {}. {}",
                        listener,
                        TerminalEscapes.name(e.getMessage()));
                return Optional.of("Invalid dynamic configuration: the listener " + listener
                        + " cannot use these TLS settings. The log of broker " + next.nodeId() + " has the reason.");
            }
            if (isUnchanged) {
                askedAgain.add(renewal);
            }
        }
        if (!validateOnly) {
            // Changed settings arrive with the metadata.
            askedAgain.forEach(KeyStoreRenewal::readChangedFiles);
        }
        return Optional.empty();
    }

    private Map<KeyStoreRenewal, TlsListener> settingsIn(BrokerConfig config) {
        var settings = new LinkedHashMap<KeyStoreRenewal, TlsListener>();
        for (var listener : TlsListener.allOf(config)) {
            listeners.renewalOf(listener).ifPresent(renewal -> settings.put(renewal, listener));
        }
        endpoints.forEach(tls -> settings.put(tls.renewal(), tls.settingsIn(config)));
        return settings;
    }

    private static boolean namesStore(Set<String> keys, TlsListener listener) {
        var prefix = "listener.name." + listener.name().toLowerCase(Locale.ROOT) + ".";
        return keys.stream()
                .anyMatch(key -> key.startsWith(prefix)
                        && OF_STORE.matcher(key.substring(prefix.length())).matches());
    }
}
