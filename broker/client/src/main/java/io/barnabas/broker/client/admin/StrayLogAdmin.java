package io.barnabas.broker.client.admin;

import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.Client;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.RestoreTopicRequest;
import io.barnabas.protocol.message.RestoreTopicRequest.RestoredTopicConfig;
import io.barnabas.protocol.message.RestoreTopicResponse;
import io.barnabas.protocol.message.StrayLogsRequest;
import io.barnabas.protocol.message.StrayLogsRequest.StrayLogClaim;
import io.barnabas.protocol.message.StrayLogsResponse;
import io.barnabas.protocol.message.StrayLogsResponse.StrayLogReport;

/** Lists the logs that belong to no topic, and makes topics of them. */
public record StrayLogAdmin(Client client) {
    /** New partitions of a topic, from {@code firstPartition} on, each on the one broker that leads it. */
    public record RestoredPartitions(
            String topic,
            Uuid topicId,
            int firstPartition,
            List<Integer> leaders,
            int leaderEpoch,
            Map<String, String> configs) {}

    public List<StrayLogReport> list(int broker) {
        return ask(broker, new StrayLogsRequest()).logs();
    }

    /** Tells a broker to use these logs when it gets the partitions of a topic. */
    public void claim(int broker, List<String> paths, Uuid topicId) {
        var claims = paths.stream().map(path -> new StrayLogClaim().path(path).topicId(topicId));
        ask(broker, new StrayLogsRequest().claims(claims.toList()));
    }

    private StrayLogsResponse ask(int broker, StrayLogsRequest request) {
        try {
            StrayLogsResponse response = client.ask(broker, request);
            Client.check(response.errorCode(), response.errorMessage());
            return response;
        } catch (ApiException e) {
            boolean mayBeOld = e.error() == ErrorCode.NETWORK_EXCEPTION || e.error() == ErrorCode.UNSUPPORTED_VERSION;
            throw new ApiException(
                    e.error(),
                    "Broker " + broker + " does not report its stray logs. " + e.getMessage()
                            + (mayBeOld ? " It must run the same release as this command." : ""));
        }
    }

    public void restore(RestoredPartitions partitions, boolean validateOnly) {
        var request = new RestoreTopicRequest()
                .name(partitions.topic())
                .topicId(partitions.topicId())
                .firstPartition(partitions.firstPartition())
                .leaders(partitions.leaders())
                .leaderEpoch(partitions.leaderEpoch());
        partitions.configs().forEach((key, value) -> request.configs()
                .add(new RestoredTopicConfig().name(key).value(value)));
        RestoreTopicResponse response = client.ask(request.validateOnly(validateOnly));
        var error = ErrorCode.of(response.errorCode());
        if (error != ErrorCode.NONE) {
            throw new ApiException(error, "Cannot restore " + partitions.topic() + ": " + response.errorMessage());
        }
    }
}
