package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The time of a test JVM, for measuring a class. A class with much less CPU time than seconds waits for something.
 *
 * @param cpuSeconds of this JVM and of the processes that it has waited for; 0 on other systems than Linux
 */
record ClassClock(double seconds, double cpuSeconds) {
    /** Of the fields after the program's name in /proc/self/stat: utime, stime, cutime and cstime. */
    private static final int FIRST_TIME = 11;

    private static final int TIMES = 4;
    private static final double TICKS_PER_SECOND = 100;

    static ClassClock now() {
        return new ClassClock(System.nanoTime() / 1e9, cpu());
    }

    ClassClock since(ClassClock before) {
        return new ClassClock(seconds - before.seconds, cpuSeconds - before.cpuSeconds);
    }

    private static double cpu() {
        try {
            var stat = Files.readString(Path.of("/proc/self/stat"));
            var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            long ticks = 0;
            for (int i = FIRST_TIME; i < FIRST_TIME + TIMES; i++) {
                ticks += Long.parseLong(fields[i]);
            }
            return ticks / TICKS_PER_SECOND;
        } catch (IOException noProc) {
            return 0;
        }
    }
}
