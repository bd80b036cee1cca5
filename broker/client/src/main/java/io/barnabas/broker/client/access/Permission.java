package io.barnabas.broker.client.access;

/** Whether an ACL allows or denies. */
public enum Permission implements Coded {
    UNKNOWN(0),
    ANY(1),
    DENY(2),
    ALLOW(3);

    private final byte code;

    Permission(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }
}
