package io.barnabas.containers;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What Helm makes of the chart's values. No container runs here. */
class ChartValuesIT {
    private static final String SECURED = "--set=tls.secretName=tls,users.secretName=users";

    @Test
    void lintPasses() throws Exception {
        for (var values : List.of("--set=replicas=3", SECURED)) {
            var lint = Chart.helm(List.of("lint", "--strict", Chart.FOLDER), values);
            assertTrue(lint.output().contains("0 chart(s) failed"), lint::text);
        }
    }

    @Test
    void theClusterIdDependsOnlyOnTheRelease() throws Exception {
        var id = clusterId();
        assertEquals(id, Uuid.fromString(id).toString());
        // Installed clusters have ids from this rule, so it must never change.
        assertEquals("12ec61d4e22015625f7e7A", id);
        assertEquals(id, clusterId("--is-upgrade", "--set=replicas=5,image.tag=2", SECURED));
        assertNotEquals(id, clusterId("--namespace=other"));
        assertEquals("5L6g3nShT-eMCtK--X86sw", clusterId("--set=clusterId=5L6g3nShT-eMCtK--X86sw"));
    }

    private static String clusterId(String... options) throws Exception {
        return Chart.render(options).serverProperties().stream()
                .filter(line -> line.startsWith("cluster.id="))
                .findFirst()
                .orElseThrow()
                .substring("cluster.id=".length());
    }

    @Test
    void aNewConfigRestartsThePodsButMoreReplicasDoNot() throws Exception {
        var template = Chart.render().podTemplate();
        assertEquals(template, Chart.render("--set=replicas=7").podTemplate());
        assertNotEquals(
                template, Chart.render("--set=config.num\\.partitions=2").podTemplate());
    }

    @Test
    void configValuesArriveAsTheyWereWritten(@TempDir Path dir) throws Exception {
        var values = Files.writeString(dir.resolve("values.yaml"), """
                config:
                  log.retention.bytes: 10000000000
                  auto.create.topics.enable: false
                  min.insync.replicas: 1
                  ssl.principal.mapping.rules: "RULE:^CN=(\\\\w+)$/$1/,\\nDEFAULT"
                """);
        var lines = Chart.render("--values=" + values).serverProperties();
        assertTrue(
                lines.containsAll(List.of(
                        "log.retention.bytes=10000000000",
                        "auto.create.topics.enable=false",
                        "min.insync.replicas=1",
                        "ssl.principal.mapping.rules=RULE:^CN=(\\\\w+)$/$1/,\\nDEFAULT")),
                lines::toString);
    }

    @Test
    void theBudgetLetsOnePodGoAtATime() throws Exception {
        var chart = Chart.render();
        var budget = chart.find("PodDisruptionBudget", "barnabas").path("spec");
        assertEquals(1, budget.path("maxUnavailable").asInt());
        assertEquals(chart.podTemplate().at("/metadata/labels"), budget.at("/selector/matchLabels"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas=2                         | the first 3 pods are the controllers
            replicas=1,controllers=1           | Lower replicationFactor
            replicas=three                     | replicas
            replicaCount=5                     | replicaCount
            controllers=2                      | controllers
            clusterId=mine                     | clusterId
            storage.size=20GB                  | size
            users.secretName=users             | needs tls.secretName
            config.log\\.dirs=/tmp             | must not have log.dirs
            config.listeners=x                 | must not have listeners
            config.log.retention.hours=1       | put a backslash before each dot
            """)
    void mistakesAreRefused(String values, String reason) throws Exception {
        var refusal = Chart.template("--set=" + values);
        assertEquals(1, refusal.code(), refusal::text);
        assertTrue(refusal.text().contains(reason), refusal::text);
    }

    @Test
    void anUpgradeKeepsTheControllersAndTheClusterId(@TempDir Path dir) throws Exception {
        try (var kubernetes = new MockKubernetes(Chart.render().statefulSet(), dir)) {
            kubernetes.upgrade("replicas=5").output();
            var controllers = kubernetes.upgrade("controllers=1");
            assertTrue(controllers.text().contains("controllers=3, which cannot change to 1"), controllers::text);
            var id = kubernetes.upgrade("clusterId=5L6g3nShT-eMCtK--X86sw");
            assertTrue(id.text().contains("installed with clusterId=" + clusterId()), id::text);
        }
    }

    @Test
    void aReleaseNameThatNoServiceMayHaveIsRefused() throws Exception {
        for (var name : List.of("1st", "a.b", "a".repeat(44))) {
            var refusal = Chart.helm(List.of("template", name, Chart.FOLDER));
            assertTrue(refusal.text().contains("Choose another name for the release"), refusal::text);
        }
    }
}
