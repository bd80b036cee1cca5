package io.barnabas.broker.groupview;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.regex.Pattern;

import io.barnabas.broker.admin.AdminEndpoint;
import io.barnabas.broker.telemetry.CheckResult;
import io.barnabas.broker.telemetry.Telemetry;
import io.barnabas.broker.testing.Batches;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.Damage;
import io.barnabas.protocol.record.EndTransactionMarker;
import io.barnabas.protocol.record.RecordBatchBuilder;
import io.barnabas.storage.log.AppendOrigin;
import io.barnabas.storage.log.LogConfig;
import io.barnabas.storage.testing.Wait;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the lag metrics after faults: a damaged log, and shards that do not respond. */
class LagsTest {
    private static final CheckResult FINE = CheckResult.pass("fine");
    private static final int SEGMENT_BYTES = 200;

    @TempDir
    Path logDir;

    private GroupWorld world;
    private AdminEndpoint endpoint;

    @BeforeEach
    void open() throws Exception {
        world = new GroupWorld(logDir);
        var telemetry = new Telemetry();
        telemetry.source(
                new Lags(world.groups, world.partitions, partitions -> Map.of(), 1_000, System::currentTimeMillis));
        endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {});
    }

    @AfterEach
    void close() throws Exception {
        endpoint.close();
        world.close();
    }

    @Test
    void aDamagedBatchHidesTheAgeOfItsRecordsOnly() throws Exception {
        var partition =
                world.topic(LogConfig.builder().segmentBytes(SEGMENT_BYTES).build());
        for (int i = 0; i < 6; i++) {
            world.append(partition, Batches.of("x".repeat(50)));
        }
        assertTrue(partition.log().view().segmentCount() > 2);
        world.commit("whole", 5);
        world.commit("damaged", 0);
        Damage.ofBatchLength(logDir, partition.name(), 0, 5);
        var page = scrape();
        assertEquals(List.of("damaged", "whole"), groups(page, "kafka_consumergroup_lag"));
        assertEquals(List.of("whole"), groups(page, "kafka_consumergroup_lag_seconds"));
        assertEquals(0, omitted(page));
    }

    /** A consumer that commits the offset after its last record stays before the marker for as long as the topic is idle. */
    @Test
    void transactionMarkersHaveNoAge() throws Exception {
        var partition =
                world.topic(LogConfig.builder().segmentBytes(SEGMENT_BYTES).build());
        world.append(partition, Batches.of("read"));
        for (int producerId = 0; producerId < 5; producerId++) {
            var marker = new EndTransactionMarker(true, 0).toBatch(producerId, (short) 0, 1_000);
            world.append(partition, marker, AppendOrigin.COORDINATOR);
        }
        Wait.until(() -> partition.log().view().highWatermark() == 6);
        assertTrue(partition.log().view().segmentCount() > 2);
        world.commit("g", 1);
        assertEquals(0, lagSeconds(scrape()));

        long writtenMs = System.currentTimeMillis() - 600_000;
        world.append(
                partition,
                new RecordBatchBuilder().append(writtenMs, null, new byte[1]).build());
        Wait.until(() -> partition.log().view().highWatermark() == 7);
        double seconds = lagSeconds(scrape());
        assertTrue(seconds >= 600 && seconds <= (System.currentTimeMillis() - writtenMs) / 1e3, () -> seconds + " s");
    }

    private static double lagSeconds(String page) {
        var found = Pattern.compile("^kafka_consumergroup_lag_seconds\\S* (\\S+)", Pattern.MULTILINE)
                .matcher(page);
        assertTrue(found.find(), page);
        return Double.parseDouble(found.group(1));
    }

    /** Waiting for each shard in turn would take too long, so after some time the remaining shards are skipped. */
    @Test
    @Tag("slow")
    void waitingForSilentShardsIsLimited() throws Exception {
        world.topic(LogConfig.DEFAULTS);
        for (int i = 0; i < 100; i++) {
            world.commit("g" + i, 0);
        }
        for (int partition = 1; partition < GroupWorld.OFFSETS_PARTITIONS; partition++) {
            world.block(partition);
        }
        try (var log = CapturedLog.of(Lags.class.getName())) {
            var page = scrape();
            int known = groups(page, "kafka_consumergroup_lag").size();
            assertTrue(known > 0 && known < 100, () -> known + " known");
            assertEquals(100 - known, omitted(page));
            int asked = log.lines("could not be measured").size();
            assertTrue(asked > 0 && asked < GroupWorld.OFFSETS_PARTITIONS - 1, () -> asked + " asked");
        }
        world.release();
        var page = scrape();
        assertEquals(100, groups(page, "kafka_consumergroup_lag").size());
        assertEquals(0, omitted(page));
    }

    @Test
    void groupsWithLongNamesAreOmittedBeforeThePageGetsTooLarge() throws Exception {
        world.topic(LogConfig.DEFAULTS);
        for (int i = 0; i < 20; i++) {
            world.commit(i + "\u8a9e".repeat(990), 0);
        }
        world.commit("usual", 0);
        var telemetry = new Telemetry();
        telemetry.source(new Lags(world.groups, world.partitions, partitions -> Map.of(), 1_000, () -> 0, 50_000));
        endpoint.close();
        endpoint = AdminEndpoint.open("127.0.0.1", 0, telemetry, () -> FINE, () -> FINE, noPages -> {});
        var page = scrape();
        var known = groups(page, "kafka_consumergroup_lag");
        assertEquals(6, known.size());
        assertTrue(known.contains("usual"));
        assertEquals(15, omitted(page));
    }

    @Test
    void theTotalAddsTheLagsOfAllGroups() throws Exception {
        var partition = world.topic(LogConfig.DEFAULTS);
        for (int i = 0; i < 6; i++) {
            world.append(partition, Batches.of("x"));
        }
        world.commit("slow", 1);
        world.commit("quick", 4);
        world.commit("ahead", 9);

        assertEquals(OptionalLong.of(5 + 2), total(1_000));
        assertEquals(OptionalLong.empty(), total(2), "a part of the sum is not the sum");
    }

    private OptionalLong total(int maxSeries) {
        return new Lags(world.groups, world.partitions, partitions -> Map.of(), maxSeries, () -> 0).total();
    }

    private String scrape() throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.port() + "/metrics"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** The groups that have a series with this name, in order. */
    private static List<String> groups(String page, String name) {
        var found = new TreeSet<String>();
        var series = Pattern.compile("^" + name + "\\{consumergroup=\"([^\"]*)\"", Pattern.MULTILINE)
                .matcher(page);
        while (series.find()) {
            found.add(series.group(1));
        }
        return List.copyOf(found);
    }

    private static int omitted(String page) {
        var found = Pattern.compile("^barnabas_consumergroup_lag_omitted (\\d+)", Pattern.MULTILINE)
                .matcher(page);
        assertTrue(found.find(), page);
        return Integer.parseInt(found.group(1));
    }
}
