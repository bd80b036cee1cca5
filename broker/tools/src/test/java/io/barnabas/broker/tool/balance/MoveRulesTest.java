package io.barnabas.broker.tool.balance;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.message.DescribeMoveJobResponse;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The parts of moving replicas that need no cluster. */
class MoveRulesTest {
    @Test
    void theTimeLeftComesFromWhatIsGainedOnTheWrites() {
        var estimator = new ProgressEstimator();
        var job = new DescribeMoveJobResponse().movesLeft(2).bytesLeft(2_000);
        assertEquals("0% of 2.0 KiB, 0 of 2 moves", MoveReport.text(estimator.at(0, job)));
        assertEquals(
                "21% of 2.4 KiB, 0 of 2 moves, 19 s left",
                MoveReport.text(estimator.at(1_000, job.bytesDone(510).bytesLeft(1_900))));
    }

    @Test
    void nothingIsSaidAboutNoBytes() {
        assertEquals("50%, 1 of 2 moves", MoveReport.text(new ProgressEstimator.Estimate(1, 2, 0, 0, null)));
        assertEquals("No move was made.", MoveReport.summary(0, 0, 0));
        assertEquals("Made 2 moves. Elected 1 preferred leader.", MoveReport.summary(2, 0, 1));
        assertEquals("Made 1 move and copied 5 B.", MoveReport.summary(1, 5, 0));
    }

    @Test
    void aTerminalGetsABarThatNoticesReplace() {
        var out = new ByteArrayOutputStream();
        var print = new PrintStream(out, true, UTF_8);
        var report = new MoveReport(
                new Streams(InputStream.nullInputStream(), print, print, true),
                false,
                new SystemClientClock(() -> false));
        report.progress(new ProgressEstimator.Estimate(1, 2, 50, 100, 7_200L), 1);
        report.notice("x");
        var bar = "[##########----------] 50% of 100 B, 1 of 2 moves, 2 h 0 min left";
        assertEquals(
                "\r" + bar + "\r" + " ".repeat(bar.length()) + "\rx" + System.lineSeparator(), out.toString(UTF_8));
    }

    @Test
    void ratesHaveUnitsAndLimits() {
        Map.of("2048", 2_048L, "500k", 512_000L, "1.5M", 1_572_864L, "20 MiB/s", 20L << 20, "1GB", 1L << 30)
                .forEach((text, bytes) -> assertEquals(OptionalLong.of(bytes), MoveOptions.rate(text)));
        for (var text : List.of("", "0", "1023", "-5M", "1025G", "M", "1e9", "9".repeat(30))) {
            assertThrows(IllegalArgumentException.class, () -> MoveOptions.rate(text), text);
        }
    }
}
