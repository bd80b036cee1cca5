package io.barnabas.protocol.move;

/** The codes of the enums about moves, in requests and records. They are the ordinals, so new constants come last. */
public final class EnumCodes {
    private EnumCodes() {}

    @SuppressWarnings("EnumOrdinal")
    public static byte encode(Enum<?> constant) {
        return (byte) constant.ordinal();
    }

    /** Throws IllegalArgumentException for an unknown code. */
    public static <E extends Enum<E>> E decode(E[] constants, byte code) {
        if (code < 0 || code >= constants.length) {
            throw new IllegalArgumentException(
                    "No " + constants[0].getDeclaringClass().getSimpleName() + " has the code " + code + ".");
        }
        return constants[code];
    }
}
