package io.barnabas.protocol.acl;

/** Whether an ACL allows or denies. */
public enum AclPermission implements CodedConstant {
    UNKNOWN(0),
    ANY(1),
    DENY(2),
    ALLOW(3);

    private final byte code;

    AclPermission(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }
}
