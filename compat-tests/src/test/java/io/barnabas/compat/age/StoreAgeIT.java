package io.barnabas.compat.age;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.barnabas.compat.cluster.Product;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A year of Barnabas with tiering, backups and the schema registry. */
@Tag("long")
@Tag("suite-age")
class StoreAgeIT {
    @Test
    @Timeout(value = 1000, unit = TimeUnit.DAYS) // The options set the length, and each wait has its own limit.
    void everythingLevelsOffAlsoInTheStore(@TempDir Path home) throws Exception {
        var run = AgeRun.of("store", Product.BARNABAS, Timescale.ofOptions(365, 2_000), true);
        var findings = run.live(home);
        new AgeTable(run.time(), Samples.read(run.samples()), Optional.empty()).conclude(run, findings);
    }
}
