package io.barnabas.broker;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.network.Descriptors;
import io.barnabas.broker.network.http.HttpLimits;
import io.barnabas.protocol.heap.HeapShare;

/** Divides the heap for HTTP between the admin port and the schema registry, and counts the registry's descriptors. */
final class HttpShares {
    private HttpShares() {}

    static long adminBytes(BrokerConfig config) {
        return HeapShare.ADMIN_HTTP.bytes() / (config.schemaRegistryListeners().isEmpty() ? 1 : 4);
    }

    static HttpLimits ofRegistry(BrokerConfig config) {
        return HttpLimits.ofApplications(HeapShare.ADMIN_HTTP.bytes() - adminBytes(config), Descriptors.forRegistry());
    }

    static int registryDescriptors(BrokerConfig config) {
        return config.schemaRegistryListeners().isEmpty()
                ? 0
                : ofRegistry(config).connections() + HttpLimits.OTHER_DESCRIPTORS;
    }
}
