package io.barnabas.compat.mirror;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

import io.barnabas.compat.releases.Build;
import io.barnabas.harness.TestProcesses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Lets systemd check the units in config/systemd, with the distribution in place of /opt/barnabas. */
class SystemdUnitsIT {
    private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");

    @Test
    void systemdHasNoObjection(@TempDir Path folder) throws Exception {
        assumeTrue(Files.isExecutable(ANALYZE), "systemd is not installed");
        var home = Build.in(Build.SOURCES).distribution().toString();
        var command = new ArrayList<>(List.of(ANALYZE.toString(), "verify"));
        for (var unit : List.of("barnabas.service", "barnabas-mirror-sync.service")) {
            var text = Files.readString(Build.SOURCES.resolve("config/systemd").resolve(unit));
            command.add(Files.writeString(folder.resolve(unit), text.replace("/opt/barnabas", home))
                    .toString());
        }
        // It only warns of a key that it does not know, and may also speak of the machine's own units.
        var printed = TestProcesses.succeed(command.toArray(String[]::new));
        assertFalse(printed.contains("barnabas"), printed);
    }

    /** Older versions of systemd take 0 for journald's default, which is 10,000 lines in 30 seconds. */
    @Test
    void journaldTakesAllLinesOfTheAuditLog() throws Exception {
        var unit = new Properties();
        unit.load(new StringReader(Files.readString(Build.SOURCES.resolve("config/systemd/barnabas.service"))));
        assertEquals("1s", unit.getProperty("LogRateLimitIntervalSec"));
        assertTrue(Integer.parseInt(unit.getProperty("LogRateLimitBurst")) >= 1_000_000);
    }
}
