package io.barnabas.broker.client.access;

import java.util.stream.Stream;

/** A constant that has a code in Kafka's requests. */
public interface Coded {
    byte code();

    /** The constant with a code. The first one stands for all codes that a later Kafka may add. */
    static <T extends Coded> T find(T[] constants, byte code) {
        return Stream.of(constants)
                .filter(constant -> constant.code() == code)
                .findFirst()
                .orElse(constants[0]);
    }
}
