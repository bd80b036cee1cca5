package io.barnabas.broker.client.admin;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

import io.barnabas.broker.client.Client;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.LogDamageRequest;
import io.barnabas.protocol.message.LogDamageRequest.GivenUpRange;
import io.barnabas.protocol.message.LogDamageResponse;
import io.barnabas.protocol.message.NodeReportResponse.NodeHealth;

/** Lists the damage in the logs of brokers, has them look for more, and gives up lost records. */
public record DamageAdmin(Client client) {
    /**
     * What some brokers know.
     *
     * @param silent those that do not answer, or run a release that does not look for damage
     */
    public record Listing(List<ReplicaDamage> damage, List<Integer> silent) {}

    public Listing list(Collection<Integer> brokers) {
        var told = new TreeMap<Integer, NodeHealth>();
        client.reports().health(brokers).forEach((id, report) -> {
            Client.check(report.errorCode(), null);
            if (report.health().damage() != null) {
                told.put(id, report.health());
            }
        });
        return new Listing(
                ReplicaDamage.in(told),
                brokers.stream().filter(id -> !told.containsKey(id)).sorted().toList());
    }

    /**
     * Has a broker read its logs.
     *
     * @param topicIds empty for all topics
     */
    public LogDamageResponse startCheck(int broker, Uuid checkId, List<Uuid> topicIds) {
        return ask(
                broker,
                new LogDamageRequest().checkId(checkId).startsCheck(true).topicIds(topicIds));
    }

    public LogDamageResponse progress(int broker, Uuid checkId) {
        return ask(broker, new LogDamageRequest().checkId(checkId));
    }

    /** The broker asks the other replicas once more, and keeps the range if one of them does not answer. */
    public void giveUp(ReplicaDamage lost, Uuid topicId) {
        var range = new GivenUpRange()
                .topicName(lost.partition().topic())
                .topicId(topicId)
                .partitionIndex(lost.partition().partition())
                .fromOffset(lost.report().fromOffset())
                .endOffset(lost.report().endOffset());
        ask(lost.nodeId(), new LogDamageRequest().givenUp(List.of(range)));
    }

    private LogDamageResponse ask(int broker, LogDamageRequest request) {
        LogDamageResponse response = client.ask(broker, request);
        Client.check(response.errorCode(), "Broker " + broker + ": " + response.errorMessage());
        return response;
    }
}
