package example;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

import io.barnabas.junit.Barnabas;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class InstalledJarTest {
    @Test
    void itAddsOnlyItselfAndHasTheLicences() throws Exception {
        assertNull(getClass().getResource("/io/barnabas/broker/Broker.class"));
        assertNull(getClass().getResource("/io/netty/channel/Channel.class"));
        var location = Barnabas.class.getProtectionDomain().getCodeSource().getLocation();
        try (var jar = new JarFile(Path.of(location.toURI()).toFile())) {
            var files = jar.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(JarEntry::getName)
                    .toList();
            var others = files.stream()
                    .filter(name -> !name.matches("io/barnabas/junit/.*|META-INF/(barnabas|licenses)/.*"))
                    .sorted()
                    .toList();
            assertEquals(List.of("META-INF/LICENSE", "META-INF/MANIFEST.MF", "META-INF/NOTICE"), others);
            assertTrue(files.contains("META-INF/licenses/protobuf.txt"), files::toString);
        }
    }

    @Test
    void aFailedStartSaysWhy() {
        var failure = assertThrows(RuntimeException.class, () -> Barnabas.start(3, Map.of("num.partitions", "none")));
        assertTrue(failure.getMessage().contains("num.partitions"), failure::getMessage);
    }

    @Test
    void withoutALoggingLibraryWarningsGoToTheJdk() {
        var lines = new ArrayList<String>();
        var logger = Logger.getLogger("io.barnabas");
        var handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord line) {
                lines.add(line.getMessage());
            }
        };
        logger.addHandler(handler);
        Barnabas.start(Map.of("num.partitons", "3")).close();
        logger.removeHandler(handler);
        assertTrue(lines.toString().contains("num.partitons"), lines::toString);
    }
}
