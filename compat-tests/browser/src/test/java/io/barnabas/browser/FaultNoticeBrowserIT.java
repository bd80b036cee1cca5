package io.barnabas.browser;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("long")
@Tag("suite-browser")
@SuppressWarnings("try") // Closing a cluster may be interrupted.
class FaultNoticeBrowserIT {
    @Test
    void theOverviewWarnsOfFaultInjection(@TempDir Path home) throws Exception {
        try (var cluster = Cluster.start(home.resolve("cluster"), 1, "--override", "test.faults.enable=true");
                var browser = Browser.start()) {
            browser.open(cluster.page(1));
            browser.awaitText("Fault injection is on (test.faults.enable=true)");
            assertEquals(List.of(), browser.complaints());
        }
    }
}
