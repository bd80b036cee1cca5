package io.barnabas.compat.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.barnabas.compat.programs.InThisJvm;
import io.barnabas.storage.testing.RoomyFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * Today's build has every command, flag, environment variable, config key, route, JSON field, metric and public Java
 * member that a release had. The list of a release has the names that it added. It is taken from the running release,
 * with {@code -Dreleases.write=true}.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "Some released metrics exist only on Linux")
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("suite-releases")
class ReleasedNamesIT {
    private static final Path LISTS = Path.of("src/test/resources/releases");
    /** Some metrics appear only a moment after the start. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final String NEVER_RELEASED = "command barnabas no-such-command";
    /** Series that gave a wrong result, and where their values are now. These doubled the sum of their total. */
    private static final Map<String, String> CORRECTED = Map.of(
            "metric kafka_server_brokertopicmetrics_replicationbytesin_total{topic}",
            "metric barnabas_replication_bytes_in_total{topic}",
            "metric kafka_server_brokertopicmetrics_replicationbytesout_total{topic}",
            "metric barnabas_replication_bytes_out_total{topic}");

    @TempDir(factory = RoomyFolder.class)
    private Path folder;

    @Test
    @Tag("slow")
    void noReleasedNameIsGone() throws Exception {
        var released = listed(List.of(Released.values()));
        released.removeAll(CORRECTED.keySet());
        released.addAll(CORRECTED.values());
        var tried = new TreeSet<>(released);
        tried.add(NEVER_RELEASED);
        var found = names(Build.in(Build.SOURCES), Released.newest(), tried, released);
        assertFalse(found.contains(NEVER_RELEASED), "the search would not notice that a command is gone");
        assertEquals("", String.join("\n", without(released, found)), "Released names are gone. Keep them working");
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("io.barnabas.compat.releases.Released#newestAndOneOlder")
    void listsAreThoseOfTheReleases(Released release) throws Exception {
        var earlier = listed(Stream.of(Released.values())
                .takeWhile(other -> other != release)
                .toList());
        var added = without(names(release.build(), release, Set.of(), Set.of()), earlier);
        if (Boolean.getBoolean("releases.write")) {
            Files.write(list(release), added);
        }
        var listed = listed(List.of(release));
        assertEquals(Set.of(), without(added, listed), "names of " + release + " that its list lacks");
        assertEquals(Set.of(), without(listed, added), "listed names that " + release + " does not have");
    }

    /** @param like the build has at least what this release has */
    private Set<String> names(Build build, Released like, Set<String> tried, Set<String> awaited) throws Exception {
        InThisJvm.quiet();
        var names = new TreeSet<>(JavaNames.of(build));
        names.addAll(CommandNames.of(build, folder, tried));
        try (var broker = new BrokerNames(build, folder)) {
            broker.start(like.hasTransactions());
            names.addAll(broker.find());
            if (like.hasReleasedStates()) {
                names.addAll(LocalClusterNames.of(build, folder));
                findInCluster(build, like, names, awaited, broker);
            }
        }
        return names;
    }

    private void findInCluster(Build build, Released like, Set<String> names, Set<String> awaited, BrokerNames broker)
            throws Exception {
        try (var cluster = new BusyClusterNames(build, like, folder.resolve("busy"))) {
            cluster.start();
            names.addAll(cluster.find());
            var ofNodes = new TreeSet<>(awaited);
            ofNodes.removeIf(name -> !name.matches("(metric|route|json /).*"));
            findUntil(ofNodes, names, () -> {
                var found = cluster.find();
                found.addAll(broker.find());
                return found;
            });
            names.addAll(cluster.finish());
        }
    }

    private static void findUntil(Set<String> awaited, Set<String> names, Callable<Set<String>> search)
            throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!names.containsAll(awaited) && System.nanoTime() < deadline) {
            names.addAll(search.call());
        }
    }

    private static Set<String> listed(List<Released> releases) throws IOException {
        var names = new TreeSet<String>();
        for (var release : releases) {
            names.addAll(Files.readAllLines(list(release)));
        }
        return names;
    }

    private static Path list(Released release) {
        return LISTS.resolve(release + ".txt");
    }

    private static Set<String> without(Set<String> names, Set<String> others) {
        var rest = new TreeSet<>(names);
        rest.removeAll(others);
        return rest;
    }
}
