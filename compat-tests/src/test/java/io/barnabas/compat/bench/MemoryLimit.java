package io.barnabas.compat.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A memory cgroup (v1) that limits a broker together with its page cache. It lies within the cgroup of this process, so
 * the limits of that one still hold.
 */
final class MemoryLimit implements AutoCloseable {
    private static final String HIERARCHY = "/sys/fs/cgroup/memory";
    private static final String CONTROLLER = ":memory:";

    private final Path group;

    private MemoryLimit(Path group) {
        this.group = group;
    }

    /** @throws IOException if the machine has no such cgroups, or this user may not create one */
    static MemoryLimit create(long bytes) throws IOException {
        var own = Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .filter(line -> line.contains(CONTROLLER))
                .map(line -> line.substring(line.indexOf(CONTROLLER) + CONTROLLER.length()))
                .findFirst()
                .orElseThrow(() -> new IOException("this machine has no memory controller of cgroups v1"));
        var limit = new MemoryLimit(Files.createDirectory(Path.of(
                HIERARCHY, own, "barnabas-bench-" + ProcessHandle.current().pid())));
        try {
            Files.writeString(limit.group.resolve("memory.limit_in_bytes"), Long.toString(bytes));
        } catch (IOException e) {
            limit.close();
            throw e;
        }
        return limit;
    }

    /** The words before a command that run it in this cgroup. */
    List<String> launcher() {
        return List.of(
                "sh",
                "-c",
                "echo $$ > \"$0\" && exec \"$@\"",
                group.resolve("cgroup.procs").toString());
    }

    /** Precondition: its processes have ended. */
    @Override
    public void close() throws IOException {
        Files.delete(group);
    }
}
