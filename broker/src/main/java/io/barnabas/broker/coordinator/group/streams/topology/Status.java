package io.barnabas.broker.coordinator.group.streams.topology;

import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;

/** Trouble that a successful response to a StreamsGroupHeartbeat reports. */
public enum Status {
    STALE_TOPOLOGY(0),
    MISSING_SOURCE_TOPICS(1),
    INCORRECTLY_PARTITIONED_TOPICS(2),
    MISSING_INTERNAL_TOPICS(3),
    SHUTDOWN_APPLICATION(4),
    ASSIGNMENT_DELAYED(5),
    MISSING_CLIENT_TAGS(6);

    private final byte code;

    Status(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    public StreamsGroupHeartbeatResponse.Status saying(String detail) {
        return new StreamsGroupHeartbeatResponse.Status().statusCode(code).statusDetail(detail);
    }
}
