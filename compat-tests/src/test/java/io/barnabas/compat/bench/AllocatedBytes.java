package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

import io.barnabas.compat.cluster.ChildBroker;
import io.barnabas.harness.TestProcesses;

/**
 * Finds how much a JVM has allocated in its heap since its start: what its collections have freed, and what is in use. This
 * needs neither JMX nor an agent in it. It includes the unused ends of the threads' allocation buffers.
 */
final class AllocatedBytes {
    private static final String LOG = "heap.log";
    static final String JVM_OPTION = "-Xlog:gc+heap=debug:file=" + LOG + "::filecount=0";

    /** A generation, or the whole heap of G1. The lines of the metaspace have no total. */
    private static final Pattern USED = Pattern.compile(" total .* used (\\d+)K", Pattern.CASE_INSENSITIVE);

    private AllocatedBytes() {}

    static long of(List<ChildBroker> nodes) throws IOException {
        long bytes = 0;
        for (var node : nodes) {
            bytes += of(node.pid(), node.output().getParent());
        }
        return bytes;
    }

    /** @param folder the working directory of a JVM with {@link #JVM_OPTION} */
    static long of(long pid, Path folder) throws IOException {
        var log = folder.resolve(LOG);
        while (true) {
            var collections = Files.readString(log);
            var heap = TestProcesses.succeed(TestProcesses.ofJdk("jcmd"), Long.toString(pid), "GC.heap_info");
            if (!USED.matcher(heap).find()) {
                throw new IOException("jcmd did not print the use of the heap: " + heap);
            }
            // After a collection in between, the two would not fit together.
            if (Files.size(log) == collections.length()) {
                return freed(collections) + used(heap);
            }
        }
    }

    private static long freed(String collections) {
        long freed = 0;
        int sign = 0;
        for (var line : collections.toLowerCase(Locale.ROOT).lines().toList()) {
            if (line.contains("heap before gc")) {
                sign = 1;
            } else if (line.contains("heap after gc")) {
                sign = -1;
            }
            freed += sign * used(line);
        }
        return freed;
    }

    private static long used(String text) {
        return USED.matcher(text)
                .results()
                .mapToLong(kib -> 1024 * Long.parseLong(kib.group(1)))
                .sum();
    }
}
