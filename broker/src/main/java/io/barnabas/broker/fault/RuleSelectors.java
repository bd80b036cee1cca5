package io.barnabas.broker.fault;

import io.barnabas.broker.request.RequestContext;
import io.barnabas.protocol.TopicIdPartition;
import io.barnabas.protocol.message.ApiKey;

/**
 * The requests that a rule is for. Null selects all.
 *
 * @param client a client id, or its beginning and a star
 * @param user a principal, with or without its type
 */
record RuleSelectors(
        ApiKey api, String topic, Integer partition, String group, String client, String user, Integer node) {
    boolean match(InterceptedRequest request, int nodeId) {
        return matchHeader(request.context(), nodeId)
                && (group == null || RequestSubjects.groups(request).anyMatch(group::equals))
                && (topic == null || RequestSubjects.partitions(request).anyMatch(this::include));
    }

    boolean matchHeader(RequestContext context, int nodeId) {
        var principal = context.principal();
        return (api == null || api == context.api())
                && (node == null || node == nodeId)
                && (user == null || user.equals(principal.name()) || user.equals(principal.text()))
                && (client == null || isClient(context.clientId()));
    }

    private boolean isClient(String id) {
        return client.endsWith("*") ? id.startsWith(client.substring(0, client.length() - 1)) : id.equals(client);
    }

    boolean include(TopicIdPartition named) {
        return (topic == null || topic.equals(named.topic())) && (partition == null || partition == named.partition());
    }
}
