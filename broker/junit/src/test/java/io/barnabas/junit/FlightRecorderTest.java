package io.barnabas.junit;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import jdk.jfr.consumer.RecordingStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** The JVM samples threads with SIGUSR2, which JRaft would take for itself. */
@WithBarnabas
@Tag("slow")
class FlightRecorderTest {
    @Test
    void threadsAreSampledWhileABrokerRuns() {
        var samples = new CountDownLatch(1);
        try (var recording = new RecordingStream()) {
            recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(10));
            recording.onEvent("jdk.ExecutionSample", event -> samples.countDown());
            recording.startAsync();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (samples.getCount() > 0) {
                assertTrue(System.nanoTime() < deadline, "Flight Recorder got no sample");
            }
        }
    }
}
