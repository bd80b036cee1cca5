package io.barnabas.protocol.mirror;

import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** Whether our ACLs may keep producers from a topic at the source. */
public enum MirrorFence {
    /** We have no ACL there. */
    NONE(0),
    /** The ACL is there, or is about to be made. */
    SET(1),
    /** The ACL is about to be removed, or is gone. */
    LIFTING(2);

    private final byte code;

    MirrorFence(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /** Throws ApiException if this release does not know the code. */
    public static MirrorFence of(byte code) {
        for (var known : values()) {
            if (known.code == code) {
                return known;
            }
        }
        throw new ApiException(
                ErrorCode.INVALID_REQUEST, "There is no state of a write block with the code " + code + ".");
    }
}
