package io.barnabas.compat.bench;

import java.io.IOException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.barnabas.harness.TestProcesses;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Counts the system calls of a contender with {@code perf}, where it is installed and may read the kernel's tracepoints. */
final class SystemCalls {
    private static final String EVENT = "raw_syscalls:sys_enter";
    private static final Pattern COUNT = Pattern.compile("(?m)^(\\d+),[^,]*," + EVENT);

    private SystemCalls() {}

    /** Says why, if they cannot be counted. */
    static boolean canBeCounted() {
        try {
            count(TestProcesses.succeed("perf", "stat", "-x,", "-e", EVENT, "true"));
            return true;
        } catch (IOException e) {
            System.out.println(
                    "System calls are not counted. That needs perf and the right to trace: " + e.getMessage());
            return false;
        }
    }

    static long during(Contender contender, WarmUp.Run run) throws Exception {
        var pids = contender.nodes().stream()
                .map(node -> Long.toString(node.pid()))
                .collect(Collectors.joining(","));
        // It counts until the input of cat ends.
        var perf = TestProcesses.start(new ProcessBuilder("perf", "stat", "-x,", "-e", EVENT, "-p", pids, "--", "cat"));
        try (var input = perf.outputWriter(UTF_8)) {
            // The echo shows that perf has attached to the threads.
            input.append('\n').flush();
            if (perf.getInputStream().read() >= 0) {
                run.once();
            }
        }
        return count(new String(perf.getErrorStream().readAllBytes(), UTF_8));
    }

    private static long count(String output) throws IOException {
        var count = COUNT.matcher(output);
        if (!count.find()) {
            throw new IOException("perf printed no count: " + output);
        }
        return Long.parseLong(count.group(1));
    }
}
