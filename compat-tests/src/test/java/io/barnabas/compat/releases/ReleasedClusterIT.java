package io.barnabas.compat.releases;

import java.util.List;

import io.barnabas.harness.RandomDraw;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static io.barnabas.compat.cluster.Role.BOTH;
import static io.barnabas.compat.cluster.Role.BROKER;

/** Upgrades a cluster whose controllers are brokers too, in both orders. */
@Tag("suite-releases")
class ReleasedClusterIT extends RollingUpgradeFixture {
    /** Every CI run has the other order. */
    @Tag("long")
    @Test
    void controllersFirstFromTheNewestRelease() throws Exception {
        controllersFirst(Released.newest());
    }

    /** New nodes work under an old active controller, and then an old broker under a new one. */
    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("olderReleases")
    void controllersFirst(Released release) throws Exception {
        run(release, List.of(BOTH, BOTH, BOTH, BROKER), () -> {
            for (int id : controllersWithTheActiveOneLast()) {
                upgrade(id);
            }
            restart(4);
            upgrade(4);
        });
    }

    @Tag("slow")
    @Test
    void brokerFirstFromTheNewestRelease() throws Exception {
        brokerFirst(Released.newest());
    }

    /** A run of the suite draws one, so that it does not take minutes longer with each release. */
    static List<Released> olderReleases() {
        return RandomDraw.sample(
                releases().filter(release -> release != Released.newest()).toList(), 1);
    }

    /** A new broker works under old controllers, and then an old voter under a new active controller. */
    @Tag("long")
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("olderReleases")
    void brokerFirst(Released release) throws Exception {
        run(release, List.of(BOTH, BOTH, BOTH, BROKER), () -> {
            upgrade(4);
            var controllers = controllersWithTheActiveOneLast();
            upgrade(controllers.get(2));
            upgrade(controllers.get(0));
            // While the last old voter is down, only a new one can be active.
            restart(controllers.get(1));
            upgrade(controllers.get(1));
        });
    }
}
