package io.barnabas.broker.tier;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.tier.StoreRetention.RetentionKey;
import io.barnabas.metadata.image.BrokerImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.NodeReportResponse.RetentionReport;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.storage.file.SimulatedDisk;
import io.barnabas.storage.remote.DirectoryObjectStore;
import io.barnabas.storage.remote.ObjectStore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** What takes hours or days. {@code DifferingFilesTest} has whole brokers. */
class RetentionNotesTest {
    private static final StoreLayout LAYOUT = new StoreLayout("shop.0123456789abcdef");
    private static final String WEEKS = "remote.backup.keep.weeks";

    private final ObjectStore store = new DirectoryObjectStore(new SimulatedDisk(), Path.of("/store"));
    private long nowMs = 1_800_000_000_000L;

    private final Map<Integer, BrokerImage> brokers = new HashMap<>();

    @BeforeEach
    void registerTwo() {
        register(1, 1, false);
        register(2, 1, true);
    }

    private void register(int id, long epoch, boolean isFenced) {
        brokers.put(
                id,
                new BrokerImage(id, epoch, Uuid.ZERO, Map.of(), null, isFenced, false, Map.of(), List.of(), List.of()));
    }

    private void assertWaitsThenKeeps(RetentionNotes deleter, long weeks) throws IOException {
        for (long endMs = nowMs + RetentionNotes.PATIENCE_MS; nowMs < endMs; nowMs += RetentionNotes.CHECK_MS) {
            assertEquals(Optional.empty(), weeks(deleter));
        }
        assertEquals(Optional.of(weeks), weeks(deleter));
    }

    private RetentionNotes start(int brokerId, Map<String, String> keys) throws IOException {
        var notes = withoutReading(brokerId, keys);
        notes.read(LAYOUT);
        return notes;
    }

    private RetentionNotes withoutReading(int brokerId, Map<String, String> keys) {
        var file = new HashMap<>(keys);
        file.put("process.roles", "broker");
        file.put("node.id", Integer.toString(brokerId));
        file.put("listeners", "PLAINTEXT://localhost:9092");
        file.put("controller.listener.names", "CONTROLLER");
        file.put("controller.quorum.voters", "9@localhost:9093");
        return new RetentionNotes(store, () -> nowMs, BrokerConfig.of(file), brokers::values);
    }

    private static Optional<Long> weeks(RetentionNotes deleter) throws IOException {
        return deleter.settle(LAYOUT).map(retention -> retention.get(RetentionKey.KEEP_WEEKS));
    }

    private int objects() throws IOException {
        return store.list(LAYOUT.retention(), "").size();
    }

    @Test
    void aBrokerKnowsWhatItKeepsBeyondItsFile() throws IOException {
        assertReports(500, 500, start(2, Map.of(WEEKS, "500")).report(true));
        assertReports(0, 500, start(1, Map.of()).report(true));
        assertReports(4, 500, start(1, Map.of(WEEKS, "4")).report(true));
    }

    @Test
    void aBrokerThatHasNotReadTheNotesSaysSo() {
        assertReports(4, -1, withoutReading(1, Map.of(WEEKS, "4")).report(true));
        assertReports(4, 4, withoutReading(1, Map.of(WEEKS, "4")).report(false));
    }

    private static void assertReports(long inFile, long inCluster, List<RetentionReport> all) {
        assertEquals(
                List.of(new RetentionReport().name(WEEKS).inFile(inFile).inCluster(inCluster)),
                all.stream().filter(each -> each.name().equals(WEEKS)).toList());
    }

    @Test
    void aForgottenBrokerLosesItsSayAfterAWeek() throws IOException {
        start(2, Map.of(WEEKS, "500"));
        var first = start(1, Map.of(WEEKS, "1"));
        nowMs += RetentionNotes.VALID_MS - 1;
        assertEquals(Optional.of(500L), weeks(first));
        nowMs++;
        assertEquals(Optional.empty(), weeks(first));
        assertWaitsThenKeeps(first, 1);
        assertEquals(1, objects());
    }

    @Test
    void aNewBrokerKeepsItsNoteWhileItsRegistrationIsOnTheWay() throws IOException {
        start(2, Map.of(WEEKS, "1"));
        var first = start(1, Map.of(WEEKS, "1"));
        start(3, Map.of(WEEKS, "4"));
        assertEquals(Optional.of(4L), weeks(first));
        register(3, 1, false);
        assertEquals(Optional.of(4L), weeks(first));
    }

    @Test
    void aRunningBrokerKeepsItsSayWithOneObject() throws IOException {
        var second = start(2, Map.of(WEEKS, "4"));
        var first = start(1, Map.of(WEEKS, "1"));
        for (long endMs = nowMs + 2 * RetentionNotes.VALID_MS; nowMs < endMs; nowMs += RetentionNotes.CHECK_MS) {
            assertEquals(Optional.of(4L), weeks(first));
            second.read(LAYOUT);
        }
        assertEquals(2, objects());
    }

    @Test
    void theFirstBrokerToReturnFromALongOutageWaitsForTheOthers() throws IOException {
        start(2, Map.of(WEEKS, "4"));
        nowMs += 2 * RetentionNotes.VALID_MS;
        var first = start(1, Map.of(WEEKS, "0"));
        assertEquals(Optional.empty(), weeks(first));
        start(2, Map.of(WEEKS, "4"));
        assertEquals(Optional.of(4L), weeks(first));
    }

    @Test
    void aDeadBrokerDelaysDeletionsOnlyOnce() throws IOException {
        var first = start(1, Map.of());
        assertWaitsThenKeeps(first, 0);
        nowMs += RetentionNotes.CHECK_MS;
        assertEquals(Optional.of(0L), weeks(first));
    }

    @Test
    void aRunningBrokerIsAwaitedForGoodAndThenFromItsStop() throws IOException {
        register(2, 1, false);
        var first = start(1, Map.of());
        for (int hour = 0; hour < 24; hour++) {
            assertEquals(Optional.empty(), weeks(first));
            nowMs += RetentionNotes.CHECK_MS;
        }
        register(2, 1, true);
        assertWaitsThenKeeps(first, 0);
    }

    @Test
    void aBrokerThatHasRunMeanwhileIsAwaitedAgain() throws IOException {
        var first = start(1, Map.of());
        assertWaitsThenKeeps(first, 0);
        register(2, 2, true);
        assertWaitsThenKeeps(first, 0);
    }

    @Test
    void eachBrokerIsAwaitedOnItsOwn() throws IOException {
        var first = start(1, Map.of());
        assertWaitsThenKeeps(first, 0);
        register(3, 1, true);
        assertWaitsThenKeeps(first, 0);
    }

    @Test
    void theWaitBeginsAgainAfterAPause() throws IOException {
        var first = start(1, Map.of());
        assertWaitsThenKeeps(first, 0);
        nowMs += RetentionNotes.VALID_MS;
        assertWaitsThenKeeps(first, 0);
    }

    @Test
    void foreignObjectsAreLeftAloneAndNotesOfLaterReleasesCount() throws IOException {
        for (var name : List.of("README", "2-1-2", "2-1-0-0-0-" + "9".repeat(20), "2-" + nowMs + "-0-0-0-4-77")) {
            store.put(LAYOUT.retention() + name, new byte[1]);
        }
        assertEquals(Optional.of(4L), weeks(start(1, Map.of(WEEKS, "0"))));
        assertEquals(5, objects());
    }

    @Test
    void theLogNamesADifferenceOnce() throws IOException {
        try (var log = CapturedLog.of(RetentionNotes.class.getName())) {
            start(2, Map.of(WEEKS, "4"));
            start(1, Map.of(WEEKS, "1")).read(LAYOUT);
            assertEquals(
                    List.of("WARN The cluster keeps remote.backup.keep.weeks=4, which the brokers [2] have noted in the"
                            + " store, although the file of this broker says 1. Set the same value in the files of all"
                            + " brokers. Only that shortens it"),
                    log.lines("The cluster keeps"));
        }
    }
}
