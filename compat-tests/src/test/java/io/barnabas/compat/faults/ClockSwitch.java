package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Sets the time of day of one process with libfaketime. Its steady clock stays right.
 *
 * @param home gets the file of this switch
 */
record ClockSwitch(Path home) {
    static Optional<Path> library() {
        return Stream.of("x86_64", "aarch64")
                .map(machine -> Path.of("/usr/lib", machine + "-linux-gnu", "faketime/libfaketime.so.1"))
                .filter(Files::exists)
                .findFirst();
    }

    /** Returns the environment of the process. */
    Map<String, String> install() throws IOException {
        set(Duration.ZERO);
        var library = library().orElseThrow(() -> new IOException("libfaketime is missing; .ci/install installs it."));
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "FAKETIME_TIMESTAMP_FILE", file().toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "NO_FAKE_STAT", "1");
    }

    /** The process follows within two seconds. */
    void set(Duration ahead) throws IOException {
        var next =
                Files.writeString(home.resolve("clock.next"), String.format(Locale.ROOT, "%+d%n", ahead.toSeconds()));
        Files.move(next, file(), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path file() {
        return home.resolve("clock");
    }
}
