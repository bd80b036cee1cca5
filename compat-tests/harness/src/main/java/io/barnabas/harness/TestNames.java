package io.barnabas.harness;

/** The names by which the rotation and {@code bin/test} know test classes. */
final class TestNames {
    private TestNames() {}

    /** The name of the top-level class, without its package. */
    static String simple(String className) {
        return className.replaceAll(".*\\.|\\$.*", "");
    }
}
