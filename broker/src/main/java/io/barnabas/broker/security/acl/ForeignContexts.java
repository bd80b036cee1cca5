package io.barnabas.broker.security.acl;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.plugin.ForeignCall;
import io.barnabas.broker.plugin.ForeignClass;
import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.security.principal.ForeignPrincipals;
import io.barnabas.protocol.message.ApiKey;

/** Describes requests and this node with Kafka's classes. Any thread. */
final class ForeignContexts {
    private final BrokerConfig config;
    private final PluginLoader plugins;
    private final ForeignPrincipals principals;
    private final ForeignClass protocols;
    private final ForeignCall hasApi;
    private final ForeignCall api;
    private final ForeignCall header;
    private final ForeignCall listener;
    private final ForeignCall software;
    private final ForeignCall context;

    ForeignContexts(BrokerConfig config) {
        this.config = config;
        plugins = config.plugins();
        principals = new ForeignPrincipals(plugins);
        protocols = plugins.kafka("common.security.auth.SecurityProtocol");
        var apis = plugins.kafka("common.protocol.ApiKeys");
        hasApi = apis.method("hasId", int.class);
        api = apis.method("forId", int.class);
        var headers = plugins.kafka("common.requests.RequestHeader");
        header = headers.constructor(apis.type(), short.class, String.class, int.class);
        var listeners = plugins.kafka("common.network.ListenerName");
        listener = listeners.constructor(String.class);
        var clients = plugins.kafka("common.network.ClientInformation");
        software = clients.constructor(String.class, String.class);
        context = plugins.kafka("common.requests.RequestContext")
                .constructor(
                        headers.type(),
                        String.class,
                        InetAddress.class,
                        plugins.kafka("common.security.auth.KafkaPrincipal").type(),
                        listeners.type(),
                        protocols.type(),
                        clients.type(),
                        boolean.class);
    }

    /**
     * An object of Kafka's own class, to which a plugin may cast it. An API that the user's jar does not know appears as
     * Envelope, because plugins look up the names of APIs.
     */
    Object of(RequestContext request, boolean isOnListenerOfNodes) {
        var connection = request.connection();
        boolean isKnown = (boolean) hasApi.call(request.api().id());
        return context.call(
                header.call(
                        api.call((isKnown ? request.api() : ApiKey.ENVELOPE).id()),
                        isKnown ? request.apiVersion() : (short) 0,
                        request.clientId(),
                        request.correlationId()),
                connection.host() + ":" + connection.clientPort() + "-" + connection.id(),
                request.clientAddress(),
                principals.of(request.principal()),
                listener.call(request.listenerName()),
                protocols.constant(
                        config.securityProtocol(request.listenerName()).name()),
                software.call(connection.softwareName(), connection.softwareVersion()),
                isOnListenerOfNodes);
    }

    /** Kafka's {@code Endpoint} for each name of a listener. */
    Map<String, Object> endpoints(Map<String, Integer> ports) {
        var create =
                plugins.kafka("common.Endpoint").constructor(String.class, protocols.type(), String.class, int.class);
        var endpoints = new LinkedHashMap<String, Object>();
        for (var one : config.listeners()) {
            endpoints.put(
                    one.name(),
                    create.call(
                            one.name(),
                            protocols.constant(one.protocol().name()),
                            one.host(),
                            ports.getOrDefault(one.name(), one.port())));
        }
        return endpoints;
    }

    Object serverInfo(String clusterId, Map<String, Object> endpoints, List<String> earlyListeners) {
        var cluster = plugins.kafka("common.ClusterResource")
                .constructor(String.class)
                .call(clusterId);
        var ofNodes = config.isBroker()
                ? config.interBrokerListenerName()
                : config.controllerListenerNames().get(0);
        return plugins.kafka("server.authorizer.AuthorizerServerInfo")
                .implement(Map.of(
                        "clusterResource", none -> cluster,
                        "brokerId", none -> config.nodeId(),
                        "endpoints", none -> List.copyOf(endpoints.values()),
                        "interBrokerEndpoint", none -> endpoints.get(ofNodes),
                        "earlyStartListeners", none -> earlyListeners));
    }
}
