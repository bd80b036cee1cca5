package io.barnabas.broker.tool.balance;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.barnabas.broker.client.LogDirs;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.broker.client.balance.Move;
import io.barnabas.broker.tool.terminal.Streams;
import io.barnabas.protocol.ApiException;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The parts of moving replicas that need no cluster. */
class MoveRulesTest {
    private static final Move MOVE = new Move("t", 0, List.of(1, 2), List.of(1, 3), 1_000, "");
    private static final long DISK = 1_000_000;

    /** A negative size of the target means that it is down. */
    private static Look look(long timeMs, int leader, long leaderSize, long targetSize, long free) {
        var id = Look.id(MOVE);
        Map<Integer, LogDirs> brokers = new HashMap<>();
        brokers.put(1, new LogDirs(DISK, DISK, false, Map.of(id, leaderSize)));
        if (targetSize >= 0) {
            brokers.put(3, new LogDirs(free, DISK, false, Map.of(id, targetSize)));
        }
        return new Look(timeMs, Map.of(id, new Look.Replicas(leader, List.of(1, 3, 2), List.of(1, 2))), brokers);
    }

    private static List<String> reasons(Look... looks) {
        var hindrances = new Hindrances(1_000);
        var growth = new Growth();
        List<String> all = new ArrayList<>();
        for (var look : looks) {
            growth.add(look);
            all.addAll(hindrances.news(List.of(MOVE), look, growth));
        }
        return all;
    }

    @Test
    void eachReasonIsToldOnce() {
        assertEquals(
                List.of("Stuck: t-0, because there is no leader to copy from."),
                reasons(look(0, -1, 9, 1, DISK), look(1_000, -1, 9, 1, DISK), look(9_000, -1, 9, 1, DISK)));
        assertEquals(
                List.of("Stuck: t-0, because broker 3 is down. Start it. If it is gone for good, press Ctrl-C and run"
                        + " \"barnabas cluster remove 3\" first."),
                reasons(look(0, 1, 9, 1, DISK), look(1_000, 1, 9, -1, DISK)));
        assertEquals(
                List.of("Stuck: t-0, because the disk of broker 3 is too full."),
                reasons(look(0, 1, 9, 1, 100), look(1_000, 1, 9, 1, 100)));
        var behind = reasons(look(0, 1, 100, 1, DISK), look(6_000, 1, 700, 50, DISK));
        assertTrue(behind.get(0).contains("do not catch up. New records alone need 200 B/s."), behind::toString);
    }

    @Test
    void aMoveThatGainsIsNotStuck() {
        assertEquals(List.of(), reasons(look(0, 1, 9, 1, 100), look(9_000, 1, 9, 2, 100)));
        // A burst of writes is forgotten after a while.
        assertEquals(
                List.of(),
                reasons(look(0, 1, 9, 8, DISK), look(3_000, 1, 900, 10, DISK), look(9_000, 1, 900, 500, DISK)));
    }

    @Test
    void aMoveIsTakenBackOnlyToAnOldReplicaThatHasAllRecords() {
        var running = look(0, 1, 9, 9, DISK);
        assertTrue(running.mayTakeBack(MOVE));
        // Broker 1 lags, and broker 2 is down.
        var onlyNew = new Look.Replicas(3, List.of(1, 3, 2), List.of(2, 3));
        assertFalse(new Look(0, Map.of(Look.id(MOVE), onlyNew), running.brokers()).mayTakeBack(MOVE));
    }

    @Test
    void growthCountsAllFollowersAndIgnoresDeletedSegments() {
        var growth = new Growth();
        growth.add(look(0, 1, 5_000, 0, DISK));
        growth.add(look(1_000, 1, 6_000, 0, DISK));
        growth.add(look(2_000, 1, 100, 0, DISK));
        growth.add(look(3_000, 1, 1_100, 0, DISK));
        assertEquals(2_000, growth.used(List.of(MOVE)));
    }

    @Test
    void theRateAlwaysSufficesAndReturnsToTheWantedOne() {
        var random = new Random(1);
        long rate = 1_000;
        for (int i = 0; i < 1_000; i++) {
            long used = random.nextInt(5_000);
            rate = Growth.next(1_000, rate, used);
            assertTrue(Growth.suffices(rate, used) && rate >= 1_000);
            assertEquals(rate, Growth.next(1_000, rate, used));
        }
        assertEquals(1_000, Growth.next(1_000, rate, 10));
        assertEquals(1_000, Growth.next(1_000, 1_000, 800));
    }

    @Test
    void theTimeLeftComesFromWhatIsGainedOnTheWrites() {
        var tally = new Tally();
        tally.ahead(List.of(MOVE, MOVE));
        tally.begin(List.of(MOVE));
        assertEquals("0% of 2.0 KiB, 0 of 2 moves", Report.text(tally.at(List.of(MOVE), look(0, 1, 1_000, 0, DISK))));
        assertEquals(
                "21% of 2.4 KiB, 0 of 2 moves, 19 s left",
                Report.text(tally.at(List.of(MOVE), look(1_000, 1, 1_410, 510, DISK))));
    }

    @Test
    void nothingIsSaidAboutNoBytes() {
        assertEquals("50%, 1 of 2 moves", Report.text(new Tally.State(1, 2, 0, 0, null)));
        assertEquals("No move was made.", Report.summary(0, 0, 0));
        assertEquals("Made 2 moves. Elected 1 preferred leader.", Report.summary(2, 0, 1));
        assertEquals("Made 1 move and copied 5 B.", Report.summary(1, 5, 0));
    }

    @Test
    void aTerminalGetsABarThatNoticesReplace() {
        var out = new ByteArrayOutputStream();
        var print = new PrintStream(out, true, UTF_8);
        var report = new Report(new Streams(InputStream.nullInputStream(), print, print, true), false);
        report.progress(new Tally.State(1, 2, 50, 100, 7_200L), 1);
        report.notice("x");
        var bar = "[##########----------] 50% of 100 B, 1 of 2 moves, 2 h 0 min left";
        assertEquals(
                "\r" + bar + "\r" + " ".repeat(bar.length()) + "\rx" + System.lineSeparator(), out.toString(UTF_8));
    }

    @Test
    void portionsAreBoundedAndHoldEachMoveOnce() {
        var random = new Random(2);
        var moves = IntStream.range(0, 500)
                .mapToObj(i -> new Move("t", i, List.of(0), List.of(1 + random.nextInt(4)), random.nextInt(120), ""))
                .toList();
        var portions = Portions.of(moves, new Pace(1, 1, 1, 1, 1, 7, 100));
        for (var portion : portions) {
            assertTrue(!portion.isEmpty() && portion.size() <= 7);
            for (var toOne :
                    portion.stream().collect(Collectors.groupingBy(Move::added)).values()) {
                assertTrue(toOne.size() == 1
                        || toOne.stream().mapToLong(Move::bytes).sum() <= 100);
            }
        }
        assertEquals(
                moves,
                portions.stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparing(Move::index))
                        .toList());
    }

    @Test
    void aNoteKeepsUnsetEmptyAndOldestValues() {
        var rate = Setting.ofAllBrokers(Throttle.RATES.get(0));
        Map<Setting, Optional<String>> first = Map.of(
                rate,
                Optional.empty(),
                Setting.ofBroker(2, Throttle.RATES.get(1)),
                Optional.of(" 5 "),
                Setting.ofTopic("t", Throttle.LEADERS),
                Optional.of(""));
        var ours = new HashMap<>(first);
        ours.replaceAll((setting, value) -> setting.broker().isPresent() ? Optional.empty() : Optional.of("7"));
        var note = Note.empty("cluster remove 4")
                .with(first, ours)
                .with(Map.of(rate, Optional.of("7")), Map.of(rate, Optional.of("8")))
                .withMoves(List.of(new Move("t", 3, List.of(1, 2), List.of(2, 3), 0, "")));
        assertEquals(Optional.empty(), note.earlier().get(rate));
        assertEquals(note, Note.parse(note.text().trim()));

        var afterOperator = note.with(Map.of(rate, Optional.of("100")), Map.of(rate, Optional.of("9")));
        assertEquals(Optional.of("100"), afterOperator.earlier().get(rate));
    }

    @Test
    void aDamagedNoteOrOneAboutOtherKeysIsRefused() {
        for (var text : List.of("", "by x y", "by 1 c;move t", "by 1 c;other a b", "by 1 c;topic t retention.ms 1|")) {
            assertThrows(ApiException.class, () -> Note.parse(text), text);
        }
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
