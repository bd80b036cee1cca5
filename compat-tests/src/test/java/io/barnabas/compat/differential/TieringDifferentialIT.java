package io.barnabas.compat.differential;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.stream.Stream;

import io.barnabas.compat.cluster.KafkaAnswers;
import io.barnabas.compat.cluster.SetUp;
import io.barnabas.compat.cluster.TieredStorage;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Compares tiered topics with Apache Kafka's. It is not in {@link DifferentialIT}, because it needs a store. */
@Tag("slow")
class TieringDifferentialIT {
    @TempDir
    private static Path home;

    @TestFactory
    Stream<DynamicTest> sameAnswers() {
        var settings = new HashMap<>(TieredStorage.in(home.resolve("stores")));
        settings.putAll(TransactionLogScenarios.UNVERIFIED);
        settings.put("log.initial.task.delay.ms", "0");
        settings.put("log.retention.check.interval.ms", "50");
        settings.put("remote.log.manager.task.interval.ms", "50");
        settings.put("remote.list.offsets.request.timeout.ms", Integer.toString(TieredTopic.SEARCH_TIMEOUT_MS));
        var scenarios = Stream.concat(TieringConfigScenarios.all().stream(), TieringScenarios.all().stream())
                .map(scenario -> new Scenario(scenario.name(), settings, scenario.script()))
                .toList();
        return new Comparisons(KafkaAnswers.of(getClass()), home, SetUp.ONE_NODE)
                .of(scenarios, (scenario, lines) -> {});
    }
}
