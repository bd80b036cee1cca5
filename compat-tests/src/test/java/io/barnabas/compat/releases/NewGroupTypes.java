package io.barnabas.compat.releases;

import java.util.Collection;
import java.util.List;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.compat.differential.Connection;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Asks upgraded brokers about a share group and a streams group that do not exist. That stores nothing. */
final class NewGroupTypes {
    private static final String GROUP = "no-such-group";

    private NewGroupTypes() {}

    private record Answer(Errors error, String message) {
        boolean blames(int brokerId) {
            return error == Errors.UNSUPPORTED_VERSION
                    && String.valueOf(message).contains("broker " + brokerId + " runs an earlier release");
        }
    }

    /** Whether each broker refuses both, and names one of the old brokers as the reason. */
    static boolean areRefused(List<ChildBroker> upgraded, Collection<Integer> oldIds) {
        return upgraded.stream()
                .flatMap(broker -> List.of(share(broker), streams(broker)).stream())
                .allMatch(answer -> oldIds.stream().anyMatch(answer::blames));
    }

    /** Whether the coordinator looks for both groups, and all other brokers refer to it. */
    static boolean areServed(List<ChildBroker> brokers) {
        return isServed(brokers.stream().map(NewGroupTypes::share).toList())
                && isServed(brokers.stream().map(NewGroupTypes::streams).toList());
    }

    private static boolean isServed(List<Answer> answers) {
        return answers.stream()
                .map(Answer::error)
                .filter(error -> error != Errors.NOT_COORDINATOR)
                .toList()
                .equals(List.of(Errors.GROUP_ID_NOT_FOUND));
    }

    private static Answer share(ChildBroker broker) {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId("m")
                .setMemberEpoch(1);
        try (var connection = new Connection(broker.port())) {
            var response = (ShareGroupHeartbeatResponseData) connection.exchange(request, (short) 1);
            return new Answer(Errors.forCode(response.errorCode()), response.errorMessage());
        }
    }

    private static Answer streams(ChildBroker broker) {
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId("m")
                .setMemberEpoch(1);
        try (var connection = new Connection(broker.port())) {
            var response = (StreamsGroupHeartbeatResponseData) connection.exchange(request, (short) 0);
            return new Answer(Errors.forCode(response.errorCode()), response.errorMessage());
        }
    }
}
