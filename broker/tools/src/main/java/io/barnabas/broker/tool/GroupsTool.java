package io.barnabas.broker.tool;

import java.util.stream.Stream;

/** Runs {@code barnabas groups}, for programs that start this main class of the first release themselves. */
public final class GroupsTool {
    private GroupsTool() {}

    public static void main(String[] arguments) {
        Tools.main(Stream.concat(Stream.of("groups"), Stream.of(arguments)).toArray(String[]::new));
    }
}
