package io.barnabas.broker.tool.mirror.groups;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.ErrorCategories;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.barnabas.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;

/** The configs of some groups in one cluster, which may not know such configs at all. */
final class GroupConfigListing {
    /** A config that a cluster does not take. */
    record RefusedConfig(String group, String key, String reason) {}

    private final Map<String, Map<String, String>> own = new HashMap<>();
    private final Map<String, Map<String, String>> effective = new HashMap<>();
    private final SortedSet<String> refused = new TreeSet<>();

    GroupConfigListing(Client client, Collection<String> groups) {
        client.configs().ofGroups(groups).forEach((group, result) -> {
            var error = ErrorCode.of(result.errorCode());
            if (error == ErrorCode.NONE) {
                effective.put(group, values(result, config -> true));
                own.put(group, values(result, ConfigAdmin::isSetByGroup));
            } else if (ErrorCategories.isTemporary(error)) {
                Client.check(result.errorCode(), result.errorMessage());
            } else if (error == ErrorCode.GROUP_AUTHORIZATION_FAILED) {
                refused.add(group);
            }
        });
    }

    private static Map<String, String> values(
            DescribeConfigsResult result, Predicate<DescribeConfigsResourceResult> kind) {
        var values = new TreeMap<String, String>();
        result.configs().stream()
                .filter(config -> config.value() != null && kind.test(config))
                .forEach(config -> values.put(config.name(), config.value()));
        return values;
    }

    /** The groups that have configs; empty if the cluster does not tell. */
    static Optional<Set<String>> configured(Client client) {
        try {
            return client.supports(ApiKey.LIST_CONFIG_RESOURCES, 1)
                    ? Optional.of(new TreeSet<>(client.configs().configured(ConfigAdmin.Type.GROUP)))
                    : Optional.empty();
        } catch (ApiException e) {
            if (ErrorCategories.isTemporary(e.error())) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The configs of the first broker that answers; none if the user may not read them. */
    static Map<String, String> ofBroker(Client client, Predicate<DescribeConfigsResourceResult> kind) {
        return client.configs().ofBrokers(client.brokerIds()).values().stream()
                .findFirst()
                .map(result -> values(result, kind))
                .orElseThrow(
                        () -> new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, "No broker describes its configs."));
    }

    /** Whether a key decides which records a share group gets, or gives up. */
    static boolean affectsRecords(String key) {
        return key.startsWith("errors.")
                || (key.startsWith("share.")
                        && Stream.of("share.heartbeat.", "share.session.", "share.assign")
                                .noneMatch(key::startsWith));
    }

    /** Changes configs, where null deletes one. A key that is refused does not hold up the others of its group. */
    static List<RefusedConfig> alter(Client client, Map<String, Map<String, String>> changes, boolean validateOnly) {
        var refusals = new ArrayList<RefusedConfig>();
        for (var result : client.configs().alterGroups(changes, validateOnly)) {
            var group = result.resourceName();
            var configs = changes.get(group);
            var error = ErrorCode.of(result.errorCode());
            if (error == ErrorCode.NONE || ErrorCategories.isTemporary(error)) {
                Client.check(result.errorCode(), result.errorMessage());
            } else if (configs.size() > 1) {
                configs.forEach((key, value) -> refusals.addAll(
                        alter(client, Map.of(group, Collections.singletonMap(key, value)), validateOnly)));
            } else {
                var reason = Objects.requireNonNullElse(result.errorMessage(), error.message());
                refusals.add(new RefusedConfig(
                        group, configs.keySet().iterator().next(), reason.endsWith(".") ? reason : reason + "."));
            }
        }
        return refusals;
    }

    boolean isRead(String group) {
        return own.containsKey(group);
    }

    boolean isRefused(String group) {
        return refused.contains(group);
    }

    Map<String, String> own(String group) {
        return own.getOrDefault(group, Map.of());
    }

    Map<String, String> effective(String group) {
        return effective.getOrDefault(group, Map.of());
    }
}
