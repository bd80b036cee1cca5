package io.barnabas.metadata.quorum;

import java.nio.ByteBuffer;
import java.util.List;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

/**
 * Encodes and decodes the messages between nodes: one byte for the type, which must be one of JRaft's core messages,
 * then the message itself. Nothing else is accepted. Bit 6 of the type says that the sender is catching up. In
 * a request for a vote, one of two voters sets it too, to get the vote of the other one if that is catching up.
 */
final class RaftMessages {
    /** The number of a type is its position in this list, so new types must be added at the end. */
    private static final List<Message> TYPES = List.of(
            RpcRequests.ErrorResponse.getDefaultInstance(),
            RpcRequests.AppendEntriesRequest.getDefaultInstance(),
            RpcRequests.AppendEntriesResponse.getDefaultInstance(),
            RpcRequests.RequestVoteRequest.getDefaultInstance(),
            RpcRequests.RequestVoteResponse.getDefaultInstance(),
            RpcRequests.InstallSnapshotRequest.getDefaultInstance(),
            RpcRequests.InstallSnapshotResponse.getDefaultInstance(),
            RpcRequests.GetFileRequest.getDefaultInstance(),
            RpcRequests.GetFileResponse.getDefaultInstance(),
            RpcRequests.TimeoutNowRequest.getDefaultInstance(),
            RpcRequests.TimeoutNowResponse.getDefaultInstance(),
            RpcRequests.ReadIndexRequest.getDefaultInstance(),
            RpcRequests.ReadIndexResponse.getDefaultInstance(),
            RpcRequests.PingRequest.getDefaultInstance());

    /** This bit is set in the type if the sender is catching up ({@link NewVoter}). */
    private static final int OF_NEW_VOTER = 0x40;

    private RaftMessages() {}

    /** Marks an encoded message as that of a node that is catching up. */
    static byte[] ofNewVoter(byte[] frame) {
        frame[0] |= OF_NEW_VOTER;
        return frame;
    }

    static boolean isOfNewVoter(byte[] frame) {
        return frame.length > 0 && (frame[0] & OF_NEW_VOTER) != 0;
    }

    static byte[] encode(Object message) {
        var proto = (Message) message;
        for (int type = 0; type < TYPES.size(); type++) {
            if (TYPES.get(type).getClass() == proto.getClass()) {
                var body = proto.toByteArray();
                return ByteBuffer.allocate(1 + body.length)
                        .put((byte) type)
                        .put(body)
                        .array();
            }
        }
        throw new IllegalArgumentException(proto.getClass() + " does not travel between nodes");
    }

    /** Whether the request must not be delayed, because a delay could cause an election or make one fail. */
    static boolean isUrgent(Object request) {
        boolean isHeartbeat = request instanceof RpcRequests.AppendEntriesRequest append
                && append.getEntriesCount() == 0
                && !append.hasData();
        return isHeartbeat
                || request instanceof RpcRequests.RequestVoteRequest
                || request instanceof RpcRequests.TimeoutNowRequest;
    }

    /** Whether a follower asks for a part of a snapshot that this node has offered to it. */
    static boolean asksForSnapshot(byte[] frame) {
        int type = typeOf(frame);
        return type >= 0 && type < TYPES.size() && TYPES.get(type) instanceof RpcRequests.GetFileRequest;
    }

    private static int typeOf(byte[] frame) {
        return frame.length == 0 ? -1 : frame[0] & ~OF_NEW_VOTER;
    }

    /** Throws IllegalArgumentException if the bytes are not such a message. */
    static Message decode(byte[] frame) {
        int type = typeOf(frame);
        if (type < 0 || type >= TYPES.size()) {
            throw new IllegalArgumentException("a message between nodes has an unknown type");
        }
        Parser<? extends Message> parser = TYPES.get(type).getParserForType();
        try {
            return parser.parseFrom(frame, 1, frame.length - 1);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("a message between nodes is malformed", e);
        }
    }
}
