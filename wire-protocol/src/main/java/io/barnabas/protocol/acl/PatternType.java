package io.barnabas.protocol.acl;

/** How the name of an ACL is compared with that of a resource. ANY and MATCH are only for filters. */
public enum PatternType implements CodedConstant {
    UNKNOWN(0),
    ANY(1),
    MATCH(2),
    LITERAL(3),
    PREFIXED(4);

    private final byte code;

    PatternType(int code) {
        this.code = (byte) code;
    }

    @Override
    public byte code() {
        return code;
    }
}
