package io.barnabas.broker.coordinator.group.streams.topology;

import io.barnabas.protocol.message.StreamsGroupHeartbeatResponse;

/** Trouble that a successful response to a StreamsGroupHeartbeat reports. */
public enum HeartbeatStatus {
    STALE_TOPOLOGY(0),
    MISSING_SOURCE_TOPICS(1),
    INCORRECTLY_PARTITIONED_TOPICS(2),
    MISSING_INTERNAL_TOPICS(3),
    SHUTDOWN_APPLICATION(4),
    ASSIGNMENT_DELAYED(5),
    MISSING_CLIENT_TAGS(6);

    /** A string of the protocol has room for this many characters of three bytes, and for as many bytes again. */
    private static final int MAX_TEXT_LENGTH = 5_000;

    private final byte code;

    HeartbeatStatus(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    public StreamsGroupHeartbeatResponse.Status saying(String detail) {
        return new StreamsGroupHeartbeatResponse.Status().statusCode(code).statusDetail(shortened(detail));
    }

    /** Cuts a text that quotes a client's names, so that it fits into a response. Null stays null. */
    public static String shortened(String text) {
        return text == null || text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
    }
}
