package io.barnabas.broker.quota;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

import io.barnabas.broker.config.AddressLimits;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.metadata.image.ClientQuotasImage;
import io.barnabas.metadata.image.QuotaEntity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The limits for new connections, with host names resolved. Immutable. */
final class ConnectionRules {
    static final int UNLIMITED = Integer.MAX_VALUE;
    static final String MAX_CONNECTIONS = "max.connections";
    static final String CREATION_RATE = "max.connection.creation.rate";

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionRules.class);

    private final int generalCount;
    private final Map<InetAddress, Integer> counts = new HashMap<>();
    private final Set<InetAddress> ofNodes = new HashSet<>();
    private final Map<InetAddress, Double> rates = new HashMap<>();
    private final double generalRate;
    private final int nodeRate;
    private final Map<String, OfListener> listeners = new HashMap<>();

    /** The keys that begin with {@code listener.name.<name>.}. */
    record OfListener(int count, int rate) {
        static final OfListener NONE = new OfListener(UNLIMITED, UNLIMITED);
    }

    /** @param nodeHosts the hosts of the cluster's nodes */
    ConnectionRules(
            BrokerConfig config,
            AddressLimits limits,
            Map<QuotaEntity, Map<String, Double>> quotas,
            Set<String> nodeHosts,
            Function<String, List<InetAddress>> addressesOf) {
        generalCount = limits.general();
        limits.overrides()
                .forEach((host, count) -> addressesOf.apply(host).forEach(address -> counts.put(address, count)));
        nodeHosts.forEach(host -> ofNodes.addAll(addressesOf.apply(host)));
        double general = Double.POSITIVE_INFINITY;
        for (var quota : quotas.entrySet()) {
            Double rate = quota.getValue().get(ClientQuotasImage.CONNECTION_CREATION_RATE);
            if (quota.getKey().has(QuotaEntity.IP) && rate != null && rate > 0) {
                var host = quota.getKey().name(QuotaEntity.IP);
                if (host == null) {
                    general = rate;
                } else {
                    addressesOf.apply(host).forEach(address -> rates.put(address, rate));
                }
            }
        }
        generalRate = general;
        nodeRate = config.intValue(CREATION_RATE);
        for (var listener : config.listeners()) {
            var prefix = "listener.name." + listener.name().toLowerCase(Locale.ROOT) + ".";
            listeners.put(
                    listener.name(),
                    new OfListener(number(config, prefix + MAX_CONNECTIONS), number(config, prefix + CREATION_RATE)));
        }
    }

    private static int number(BrokerConfig config, String key) {
        var text = config.layers().text(key);
        if (text == null) {
            return UNLIMITED;
        }
        try {
            return Math.max(0, Integer.parseInt(text.trim()));
        } catch (NumberFormatException e) {
            LOG.error("{} is ignored, because it is not a whole number", key);
            return UNLIMITED;
        }
    }

    int maxConnections(InetAddress address) {
        return counts.getOrDefault(address, generalCount);
    }

    /** The key from which {@link #maxConnections} comes. */
    String keyOfMaxConnections(InetAddress address) {
        return counts.containsKey(address) ? AddressLimits.OVERRIDES : AddressLimits.GENERAL;
    }

    /**
     * Whether the address may not connect, whatever it claims to be. A list of allowed addresses that forgets a node
     * must not cut that node off; naming its address with 0 connections does.
     */
    boolean keepsOut(InetAddress address) {
        return maxConnections(address) == 0 && (counts.containsKey(address) || !ofNodes.contains(address));
    }

    /** {@code connection_creation_rate}; infinite if the address has none. */
    double rateOf(InetAddress address) {
        return rates.getOrDefault(address, generalRate);
    }

    /** The rate of new connections for all listeners together. */
    int nodeRate() {
        return nodeRate;
    }

    OfListener of(String listenerName) {
        return listeners.getOrDefault(listenerName, OfListener.NONE);
    }
}
