package io.barnabas.protocol.acl;

/** A constant that has a code in Kafka's requests. */
public interface CodedConstant {
    byte code();

    /** The constant with a code. The first one stands for all codes that a later Kafka may add. */
    static <T extends CodedConstant> T find(T[] constants, byte code) {
        for (var constant : constants) {
            if (constant.code() == code) {
                return constant;
            }
        }
        return constants[0];
    }

    static boolean isKnown(CodedConstant[] constants, byte code) {
        return find(constants, code).code() != constants[0].code();
    }
}
