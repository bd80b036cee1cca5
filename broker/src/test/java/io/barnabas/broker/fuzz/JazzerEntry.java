package io.barnabas.broker.fuzz;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/** What Jazzer calls, in a JVM of its own. The first byte of an input chooses one of the targets in the arguments. */
public final class JazzerEntry {
    private static final Logger PRODUCT = Logger.getLogger("io.barnabas");
    private static final List<Throwable> LOGGED = new ArrayList<>();

    private static List<Target> targets;

    private JazzerEntry() {}

    /** The pipeline logs an exception and closes the connection, so the log must be watched. */
    public static void fuzzerInitialize(String[] names) {
        PRODUCT.setUseParentHandlers(false);
        PRODUCT.setLevel(Level.FINE);
        PRODUCT.addHandler(new Handler() {
            @Override
            public void publish(LogRecord line) {
                if (line.getThrown() != null) {
                    LOGGED.add(line.getThrown());
                }
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        });
        targets = Stream.of(names).map(Target::valueOf).toList();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        LOGGED.clear();
        if (input.length > 0) {
            targets.get((input[0] & 0xff) % targets.size()).run(Arrays.copyOfRange(input, 1, input.length));
        }
        if (!LOGGED.isEmpty()) {
            throw new AssertionError("The product has logged an exception", LOGGED.get(0));
        }
    }
}
