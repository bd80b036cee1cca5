package io.barnabas.broker.tool.cluster;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.Listener;
import io.barnabas.broker.tool.launch.CommandRefusedException;
import io.barnabas.protocol.ApiException;

/**
 * Compares the listeners of a joining broker with those of a running one. Brokers and clients look up a leader by the
 * name of a listener, so a broker that lacks this name leads partitions that they cannot reach.
 *
 * @param settings those of the running broker that have a value, in upper case
 */
record JoiningListeners(int broker, Map<String, String> settings) {
    private static final String INTER_BROKER = "inter.broker.listener.name";

    static void check(BrokerConfig config, Client client, int broker, Consumer<String> warnings) {
        var settings = new HashMap<String, String>();
        try {
            client.configs()
                    .settings(ConfigAdmin.Type.BROKER, Integer.toString(broker))
                    .forEach((key, value) -> settings.put(key, value.toUpperCase(Locale.ROOT)));
            settings.values().removeIf(String::isBlank);
        } catch (ApiException e) {
            warnings.accept("The settings of broker " + broker + " cannot be read (" + e.error() + "), so the listeners"
                    + " were not compared. The brokers of the cluster must use the listener "
                    + config.interBrokerListenerName() + " among them, as this node does (" + INTER_BROKER + ").");
            return;
        }
        new JoiningListeners(broker, settings).compare(config, warnings);
    }

    void compare(BrokerConfig config, Consumer<String> warnings) {
        var own = config.interBrokerListenerName();
        var ownNames = config.advertisedListeners().stream().map(Listener::name).toList();
        var theirs = settings.getOrDefault(
                INTER_BROKER, settings.getOrDefault("security.inter.broker.protocol", "PLAINTEXT"));
        var theirNames = advertisedNames();
        if (!own.equals(theirs)) {
            var difference = "This node reaches other brokers through the listener " + own + ", but broker " + broker
                    + " through " + theirs;
            // While a cluster moves to another listener, its brokers have both.
            if (!ownNames.contains(theirs) || !theirNames.contains(own)) {
                throw new CommandRefusedException(
                        difference + ", so they could not copy each other's records. Give this node a" + " listener "
                                + theirs + ", and set " + INTER_BROKER + "=" + theirs + ".");
            }
            warnings.accept(difference + ". This works only while all brokers have both.");
        }
        for (var name : theirNames) {
            if (!ownNames.contains(name)) {
                warnings.accept("Broker " + broker + " has a listener " + name + ", but this node has none. Clients"
                        + " of that listener cannot reach the partitions that this node leads.");
                continue;
            }
            var protocol = config.securityProtocol(name).name();
            var theirProtocol = protocolOf(name, protocol);
            if (!protocol.equals(theirProtocol)) {
                var difference = "The listener " + name + " has the protocol " + protocol + " here, but "
                        + theirProtocol + " at broker " + broker + ". Change listener.security.protocol.map.";
                if (name.equals(own) || name.equals(theirs)) {
                    throw new CommandRefusedException(difference);
                }
                warnings.accept(difference);
            }
        }
    }

    private List<String> advertisedNames() {
        return list(settings.containsKey("advertised.listeners") ? "advertised.listeners" : "listeners").stream()
                .map(listener -> listener.split("://", 2)[0])
                .filter(name -> !list("controller.listener.names").contains(name))
                .toList();
    }

    private String protocolOf(String name, String otherwise) {
        return list("listener.security.protocol.map").stream()
                .map(entry -> entry.split("\\s*:\\s*", 2))
                .filter(pair -> pair.length == 2 && pair[0].equals(name))
                .map(pair -> pair[1])
                .findFirst()
                .orElse(otherwise);
    }

    private List<String> list(String key) {
        return Arrays.stream(settings.getOrDefault(key, "").split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }
}
