package io.barnabas.compat.age;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.barnabas.compat.cluster.Product;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A year of Barnabas, beside a year of Apache Kafka. Decision 0004 says what must hold. */
@Tag("long")
@Tag("suite-age")
class AgeIT {
    @Test
    @Timeout(value = 1000, unit = TimeUnit.DAYS) // The options set the length, and each wait has its own limit.
    void everythingLevelsOffAndNoLogIsMuchLargerThanKafkas(@TempDir Path home) throws Exception {
        var time = Timescale.ofOptions(365, 1_000);
        var findings = new ArrayList<String>();
        var run = AgeRun.of("barnabas", Product.BARNABAS, time, false);
        var ours = samplesOf(run, "barnabas.samples", home, findings);
        // Kafka is only the yardstick, so its findings are just printed.
        var peer = AgeRun.of("kafka", Product.APACHE_KAFKA, time, false);
        var kafkas = samplesOf(peer, "kafka.samples", home, new ArrayList<>());
        new AgeTable(time, ours, Optional.of(kafkas)).conclude(run, findings);
    }

    /** Makes the run, unless the option names the samples of an earlier one. */
    private static Samples samplesOf(AgeRun run, String option, Path home, List<String> findings) throws Exception {
        var earlier = System.getProperty(option);
        if (earlier != null) {
            return Samples.read(Path.of(earlier));
        }
        findings.addAll(run.live(home.resolve(run.product().name())));
        return Samples.read(run.samples());
    }
}
