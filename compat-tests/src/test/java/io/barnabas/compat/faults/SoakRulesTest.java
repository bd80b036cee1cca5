package io.barnabas.compat.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Shows that the rules of a soak find what they are meant to find, and nothing else. */
class SoakRulesTest {
    private static final Duration RUN = Duration.ofMinutes(90);
    private static final int ROUNDS = 90;
    private static final int SEEDS = 100;
    private static final long MIB = 1 << 20;
    /** How far the samples of a real node scatter. */
    private static final Map<Resource, Long> SCATTER = Map.of(
            Resource.HEAP, MIB,
            Resource.NATIVE, 12 * MIB,
            Resource.DESCRIPTORS, 60L,
            Resource.NOT_OF_LOGS, 10L,
            Resource.THREADS, 12L);

    /** A figure that doubles in the first quarter, scatters, and has a peak in every tenth round. */
    private static Growth growth(Resource resource, int seed, IntToDoubleFunction leaked) {
        var random = new Random(seed);
        long scatter = SCATTER.get(resource);
        var samples = new ArrayList<Growth.Sample>();
        for (int round = 1; round <= ROUNDS; round++) {
            double level = 10.0 * scatter * (1 + Math.min(1, 4.0 * round / ROUNDS));
            double noise = scatter * (random.nextDouble() + (round % 10 == 0 ? 20 : 0));
            var at = RUN.multipliedBy(round).dividedBy(ROUNDS);
            samples.add(new Growth.Sample(at, (long) (level + noise + leaked.applyAsDouble(round))));
        }
        return Growth.of(samples, RUN, resource.allowance()).orElseThrow();
    }

    @Test
    @Tag("slow")
    void warmingUpNoiseAndPeaksAreNoGrowth() {
        for (var resource : Resource.values()) {
            for (int seed = 0; seed < SEEDS; seed++) {
                assertFalse(growth(resource, seed, round -> 0).grows(), resource + ", seed " + seed);
            }
        }
    }

    @Test
    @Tag("slow")
    void aLeakFarBelowTheNoiseOfOneRoundIsGrowth() {
        var perRound = Map.of(
                Resource.HEAP, 0.05 * MIB,
                Resource.NATIVE, 0.4 * MIB,
                Resource.DESCRIPTORS, 2.0,
                Resource.NOT_OF_LOGS, 0.35,
                Resource.THREADS, 0.35);
        perRound.forEach((resource, leak) -> {
            for (int seed = 0; seed < SEEDS; seed++) {
                assertTrue(growth(resource, seed, round -> leak * round).grows(), resource + ", seed " + seed);
            }
        });
    }

    @Test
    void aLeakThatBeginsLateIsGrowth() {
        assertTrue(growth(Resource.THREADS, 0, round -> Math.max(0, round - 60)).grows());
    }

    @Test
    void fewSamplesGetNoVerdict() {
        assertEquals(Optional.empty(), Growth.of(List.of(new Growth.Sample(RUN, 1)), RUN, 1));
    }

    @Test
    void nativeMemoryLeavesOutHeapCodeAndFiles() throws IOException {
        var jcmd = "tenured generation total 8K, used 1K [0x1000, 0x2000, 0x3000)\n bounds [0x5000, 0x5800, 0x6000]";
        var smaps = """
                1000-2000 rw-p 0 00:00 0
                Anonymous:   100 kB
                3000-4000 rw-p 0 00:00 0
                Anonymous:     3 kB
                Swap:          1 kB
                5000-5800 rwxp 0 00:00 0
                Anonymous:   200 kB
                7000-8000 r--s 0 07:01 12 /log/0.index
                Rss:         400 kB
                Anonymous:     0 kB
                """;
        assertEquals(4096, Usage.nativeBytes(jcmd, smaps.lines().toList()));
    }

    @Test
    void onlyTheFaultOfADiskExplainsAnErrorAndOnlyItsOwn(@TempDir Path folder) throws IOException {
        var offline = "[2026-01-01 00:00:00,000] ERROR Log directory /a goes offline";
        var bug = "[2026-01-01 00:00:00,000] ERROR A timed task failed unexpectedly";
        var log = Files.write(folder.resolve("log"), List.of("[2026-01-01 00:00:00,000] INFO No ERROR ", offline, bug));
        assertEquals(List.of(offline, bug), new LoggedErrors(log).next(Optional.empty()));
        assertEquals(List.of(offline, bug), new LoggedErrors(log).next(Optional.of(NodeFault.KILL)));
        var errors = new LoggedErrors(log);
        assertEquals(List.of(bug), errors.next(Optional.of(NodeFault.FAILING_DISK)));

        Files.writeString(log, bug.substring(0, 28), StandardOpenOption.APPEND);
        assertEquals(List.of(), errors.next(Optional.empty()));
        Files.writeString(log, bug.substring(28) + "\n", StandardOpenOption.APPEND);
        assertEquals(List.of(bug), errors.next(Optional.empty()));
    }

    @Test
    void theQuorumMayFailWithItsDisk(@TempDir Path folder) throws IOException {
        var lines = List.of(
                "[2026-01-01 00:00:00,000] ERROR **Critical error**, fail to appendEntries, nAppent=0, toAppend=1",
                "[2026-01-01 00:00:00,000] ERROR This node must stop, because it can no longer follow the cluster metadata");
        var log = Files.write(folder.resolve("log"), lines);
        assertEquals(List.of(), new LoggedErrors(log).next(Optional.of(NodeFault.FAILING_DISK)));
        assertEquals(lines, new LoggedErrors(log).next(Optional.of(NodeFault.FULL_DISK)));
    }

    @Test
    void theSurvivorGetsEveryFaultThatItsProcessOutlives() {
        var random = new Random(1);
        var ofSurvivor = Stream.generate(() -> Strike.next(random))
                .limit(500)
                .filter(strike -> strike.victims().contains(Strike.SURVIVOR))
                .map(Strike::fault)
                .collect(Collectors.toSet());
        assertEquals(EnumSet.of(NodeFault.PAUSE, NodeFault.CUT, NodeFault.MUTE, NodeFault.FULL_DISK), ofSurvivor);
    }

    @Test
    void aFrontierStopsAtAMissingRecord() {
        var frontier = new Frontier();
        LongStream.of(0, 0, 2, 3).forEach(frontier::add);
        assertEquals(1, frontier.next());
        frontier.add(1);
        assertEquals(4, frontier.next());
    }

    @Test
    void argumentsAreChecked() {
        assertEquals(new SoakOptions(RUN, 7), SoakOptions.parse(List.of("--soak", "90"), () -> 7));
        assertEquals(new SoakOptions(RUN, 3), SoakOptions.parse(List.of("--seed", "3", "--soak", "90"), () -> 7));
        for (var wrong : List.of("--soak", "--soak 0", "--soak 1h", "--seed 3", "--soak 5 SIGKILL")) {
            var arguments = List.of(wrong.split(" ", -1));
            assertThrows(IllegalArgumentException.class, () -> SoakOptions.parse(arguments, () -> 7), wrong);
        }
    }
}
