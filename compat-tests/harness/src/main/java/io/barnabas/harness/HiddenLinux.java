package io.barnabas.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs a program without what macOS and Windows lack: {@code /proc}, {@code /sys} and epoll. */
public final class HiddenLinux {
    private static final String HIDE = "mount -t tmpfs none /proc && mount -t tmpfs none /sys && exec \"$@\"";

    private HiddenLinux() {}

    /** It needs Linux, and the permission to create a mount namespace. */
    public static boolean isPossible() {
        try {
            return TestProcesses.run(command(List.of("true"))).code() == 0;
        } catch (IOException noUnshare) {
            return false;
        }
    }

    public static ProcessBuilder command(List<String> command) {
        var words = new ArrayList<>(List.of("unshare", "--map-root-user", "--mount", "sh", "-c", HIDE, "sh"));
        words.addAll(command);
        var builder = new ProcessBuilder(words);
        // On Linux, java finds its own libraries through /proc.
        var libraries = Path.of(System.getProperty("java.home"), "lib");
        builder.environment().put("LD_LIBRARY_PATH", libraries + ":" + libraries.resolve("server"));
        builder.environment().put("JAVA_TOOL_OPTIONS", "-Dio.netty.transport.noNative=true -XX:TieredStopAtLevel=1");
        return builder;
    }
}
