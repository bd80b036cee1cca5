package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;

/** The file in which a JVM looks up the names of the nodes. Each JVM has its own, so that one can learn of a change late. */
record HostsFile(Path file) {
    private static final String PROPERTY = "jdk.net.hosts.file";

    /** Call this before the first use of the network, because the JVM reads these properties only once. */
    static void useInThisJvm(Path file) {
        System.setProperty(PROPERTY, file.toString());
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    static HostsFile ofClients() {
        return new HostsFile(Path.of(System.getProperty(PROPERTY)));
    }

    String jvmOption() {
        return "-D" + PROPERTY + "=" + file;
    }

    /** Writes the current addresses. */
    void write(List<Node> nodes) throws IOException {
        var lines = new ArrayList<String>();
        lines.add("127.0.0.1 localhost "
                + Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).get(0));
        nodes.forEach(node -> lines.add(node.advertisedIp() + " " + node.name()));
        var next = Files.write(file.resolveSibling(file.getFileName() + ".next"), lines);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
