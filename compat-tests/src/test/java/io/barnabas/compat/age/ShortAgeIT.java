package io.barnabas.compat.age;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.barnabas.compat.cluster.Product;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The first weeks of {@link AgeIT}, with a restart. They are too few for trends, but the readers check all they get. */
@Tag("slow")
class ShortAgeIT {
    @Test
    void readersThatLagMissNothing(@TempDir Path home) throws Exception {
        var run = AgeRun.of("short", Product.BARNABAS, new Timescale(17, Duration.ofSeconds(1)), false);
        assertEquals(List.of(), run.live(home));
    }
}
