package io.barnabas.broker.tool.mirror.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.SecuritySettings;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;

/**
 * A listener of one broker, as its described configs show it.
 *
 * @param protocol such as SASL_SSL
 * @param address empty if the configs name no port
 */
record ReportedListener(String name, String protocol, Optional<HostPort> address, SecuritySettings settings) {
    /** Stands for a value that the broker does not show. */
    static final String HIDDEN = "(hidden)";

    static final String CERTIFICATE = "a client certificate";

    private static final String HANDLER = "sasl.server.callback.handler.class";
    private static final String VALIDATOR = "sasl.oauthbearer.jwt.validator.class";

    /** All but those for controllers. The list is empty if the cluster hides them. */
    static List<ReportedListener> of(Client cluster) {
        Map<Integer, String> hosts = new TreeMap<>();
        cluster.brokers().forEach(broker -> hosts.put(broker.nodeId(), broker.host()));
        var results = cluster.configs().ofBrokers(hosts.keySet());
        if (results.isEmpty() && (hosts.isEmpty() || !cluster.cluster().answersEverywhere())) {
            throw new ApiException(ErrorCode.NETWORK_EXCEPTION, "No broker tells the settings of its listeners.");
        }
        List<ReportedListener> listeners = new ArrayList<>();
        results.forEach((id, result) -> listeners.addAll(ofBroker(hosts.get(id), result.configs())));
        return listeners;
    }

    private static List<ReportedListener> ofBroker(String host, List<DescribeConfigsResourceResult> configs) {
        Map<String, String> values = new HashMap<>();
        configs.forEach(config -> values.put(
                config.name(),
                Objects.requireNonNullElse(config.value(), ConfigAdmin.isDefault(config) ? "" : HIDDEN)));
        var settings = SecuritySettings.of(values);
        if (!settings.has("listeners")) {
            return List.of();
        }
        var protocols = byName(settings.list("listener.security.protocol.map"), ":");
        // Before Kafka 3.0 the key has no default value.
        var addresses = byName(settings.list("listeners", "PLAINTEXT://"), "://");
        byName(settings.list("advertised.listeners"), "://").forEach(addresses::replace);
        Stream.of("controller.listener.names", "control.plane.listener.name")
                .flatMap(key -> settings.list(key).stream())
                .forEach(name -> addresses.remove(name.toUpperCase(Locale.ROOT)));
        return addresses.keySet().stream()
                .map(name -> new ReportedListener(
                        name,
                        protocols.getOrDefault(name, name).toUpperCase(Locale.ROOT),
                        Optional.ofNullable(HostPort.parse(addresses.get(name)))
                                .filter(address -> address.port() > 0)
                                .map(address ->
                                        address.host().isEmpty() ? new HostPort(host, address.port()) : address),
                        settings.ofListener(name)))
                .toList();
    }

    private static Map<String, String> byName(List<String> entries, String separator) {
        Map<String, String> values = new TreeMap<>();
        entries.stream()
                .map(entry -> entry.split(separator, 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> values.put(parts[0].strip().toUpperCase(Locale.ROOT), parts[1].strip()));
        return values;
    }

    boolean usesTls() {
        return protocol.endsWith("SSL");
    }

    boolean isBetweenBrokers() {
        return settings.text("inter.broker.listener.name")
                .or(() -> settings.text("security.inter.broker.protocol"))
                .filter(name::equalsIgnoreCase)
                .isPresent();
    }

    List<String> mechanisms() {
        return protocol.startsWith("SASL_") ? settings.list("sasl.enabled.mechanisms", "GSSAPI") : List.of();
    }

    boolean mayOffer(String mechanism) {
        return mechanisms().contains(mechanism) || mechanisms().contains(HIDDEN);
    }

    String clientAuth() {
        return settings.text("ssl.client.auth").orElse("none").toLowerCase(Locale.ROOT);
    }

    /** The ways to log in whose users no API lists, in words. */
    Stream<String> methodsBesidesScram() {
        return protocol.equals("SSL") && !clientAuth().equals("none")
                ? Stream.of(CERTIFICATE)
                : mechanisms().stream().filter(mechanism -> !mechanism.startsWith("SCRAM-"));
    }

    /** The classes that are set to check logins, by their whole keys. */
    Map<String, String> loginClasses() {
        Map<String, String> classes = new TreeMap<>();
        for (var mechanism : mechanisms()) {
            var own = settings.ofMechanism(mechanism);
            own.specificText(HANDLER).ifPresent(value -> classes.put(own.nameOf(HANDLER), value));
            if (mechanism.equals("OAUTHBEARER")) {
                own.text(VALIDATOR).ifPresent(value -> classes.put(own.nameOf(VALIDATOR), value));
            }
        }
        return classes;
    }
}
