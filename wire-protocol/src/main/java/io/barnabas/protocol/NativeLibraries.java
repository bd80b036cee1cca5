package io.barnabas.protocol;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds a place for the native libraries of epoll, snappy and zstd, and explains why one cannot be loaded. They are
 * unpacked into the temporary directory, which hardened systems mount noexec or read-only. lz4 needs no other place,
 * because it falls back to Java code.
 */
public final class NativeLibraries {
    private static final List<String> DIRECTORY_PROPERTIES =
            List.of("io.netty.native.workdir", "org.xerial.snappy.tempdir", "ZstdTempFolder");

    private NativeLibraries() {}

    /** Whether the libraries can be loaded from the temporary directory. */
    public static boolean fitTemporaryDirectory() {
        return allowsPrograms(new File(System.getProperty("java.io.tmpdir")));
    }

    /**
     * Directs the libraries to another directory if the temporary one is of no use. Call it before the first is loaded.
     * A directory that the user has set for a library is kept.
     *
     * @param lastResorts directories to try after /var/tmp and the user's home
     * @return the other directory; empty if none is needed or none was found
     */
    public static Optional<File> findPlace(List<Path> lastResorts) {
        if (fitTemporaryDirectory()) {
            return Optional.empty();
        }
        var candidates = new ArrayList<>(List.of(new File("/var/tmp"), new File(System.getProperty("user.home"))));
        lastResorts.forEach(directory -> candidates.add(directory.toFile()));
        var place = candidates.stream().filter(NativeLibraries::allowsPrograms).findFirst();
        place.ifPresent(directory -> DIRECTORY_PROPERTIES.forEach(
                property -> System.getProperties().putIfAbsent(property, directory.getAbsolutePath())));
        return place;
    }

    /** On a file system that is mounted noexec, no file counts as executable, whatever its permissions are. */
    private static boolean allowsPrograms(File directory) {
        // File.createTempFile would delay each command, because it sets up a SecureRandom.
        var probe = new File(directory, "barnabas-probe-" + System.nanoTime());
        try {
            if (!probe.createNewFile()) {
                return false;
            }
        } catch (IOException e) {
            return false;
        }
        try {
            return probe.setExecutable(true) && probe.canExecute();
        } finally {
            probe.delete();
        }
    }

    /** @param purpose what the library is for */
    public static String whyMissing(String purpose, Throwable cause) {
        var root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        var words = String.valueOf(root.getMessage()).lines().findFirst().orElse("");
        return "The native library for " + purpose + " cannot be loaded ("
                + words.substring(words.lastIndexOf(": ") + 1).strip() + "). If "
                + System.getProperty("java.io.tmpdir")
                + " is mounted noexec, set JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR to another directory";
    }
}
