package io.barnabas.compat.differential;

import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The scenarios about groups that wait for seconds, as for the next resolution of a regular expression. In a class of
 * their own, they wait while {@link GroupDifferentialIT} works.
 */
@Tag("slow")
class GroupTimersDifferentialIT {
    private static final Set<String> NAMES =
            Set.of("consumer-regex-and-topics-that-come-later", "consumer-regex-kinds", "consumer-group-configs");

    @TempDir
    private static Path home;

    static boolean includes(Scenario scenario) {
        return NAMES.contains(scenario.name());
    }

    @TestFactory
    Stream<DynamicTest> sameAnswers() {
        var scenarios = DifferentialIT.groupScenarios().stream()
                .filter(GroupTimersDifferentialIT::includes)
                .toList();
        assertEquals(NAMES.size(), scenarios.size(), "A scenario was renamed");
        return new Comparisons(KafkaAnswers.of(getClass()), home, SetUp.ONE_NODE)
                .of(scenarios, (scenario, lines) -> {});
    }
}
