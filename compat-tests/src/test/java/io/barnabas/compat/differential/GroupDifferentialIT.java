package io.barnabas.compat.differential;

import java.nio.file.Path;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Like {@link DifferentialIT}, for the scenarios about groups. */
@Tag("slow")
class GroupDifferentialIT {
    @TempDir
    private static Path home;

    @TestFactory
    Stream<DynamicTest> sameAnswers() {
        var scenarios = DifferentialIT.groupScenarios().stream()
                .filter(scenario -> !GroupTimersDifferentialIT.includes(scenario))
                .toList();
        return new Comparisons(KafkaAnswers.of(getClass()), home, SetUp.ONE_NODE)
                .of(scenarios, (scenario, lines) -> {});
    }
}
