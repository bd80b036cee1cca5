package io.barnabas.compat.releases;

import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.barnabas.compat.cluster.Role.BROKER;
import static io.barnabas.compat.cluster.Role.CONTROLLER;

/** Upgrades a cluster of each release whose controller is no broker. */
@Tag("suite-releases")
class SeparateControllerUpgradeIT extends RollingUpgradeFixture {
    @Tag("long")
    @ParameterizedTest
    @MethodSource("releases")
    void separateController(Released release) throws Exception {
        run(release, List.of(CONTROLLER, BROKER, BROKER, BROKER), () -> {
            upgrade(2);
            upgrade(1);
            restart(3);
            upgrade(3);
            upgrade(4);
        });
    }
}
