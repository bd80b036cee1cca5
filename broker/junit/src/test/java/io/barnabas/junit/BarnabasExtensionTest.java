package io.barnabas.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.testkit.engine.EngineTestKit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

@Tag("slow")
class BarnabasExtensionTest {
    /** The addresses of the brokers that the classes below got. */
    private static final List<String> GIVEN = new ArrayList<>();

    @AfterEach
    void forget() {
        GIVEN.clear();
    }

    private static List<String> givenTo(Class<?>... classes) {
        var run = EngineTestKit.engine("junit-jupiter");
        for (var type : classes) {
            run.selectors(selectClass(type));
        }
        run.execute().testEvents().assertStatistics(tests -> tests.failed(0).succeeded(classes.length));
        return List.copyOf(GIVEN);
    }

    @Test
    void eachClassHasABrokerOfItsOwn() {
        var given = givenTo(Own.class, OwnToo.class);
        assertNotEquals(given.get(0), given.get(1));
    }

    @Test
    void classesThatAskForTheSameSharedBrokerGetOne() {
        var given = givenTo(Shared.class, SharedToo.class, SharedWithOtherConfig.class);
        assertEquals(given.get(0), given.get(1));
        assertNotEquals(given.get(0), given.get(2));
    }

    @Test
    void aNestedClassUsesTheBrokerAroundIt() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(Around.class))
                .execute()
                .testEvents()
                .assertStatistics(tests -> tests.failed(0).succeeded(2));
        assertEquals(GIVEN.get(0), GIVEN.get(1));
    }

    @Test
    void keysReachTheBroker() {
        assertEquals(List.of("3", "5"), givenTo(Annotated.class, Registered.class));
    }

    private static String partitions(String bootstrapServers) throws ExecutionException, InterruptedException {
        try (var admin = Admin.create(java.util.Map.of("bootstrap.servers", bootstrapServers))) {
            var broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            return admin.describeConfigs(List.of(broker))
                    .all()
                    .get()
                    .get(broker)
                    .get("num.partitions")
                    .value();
        }
    }

    @WithBarnabas
    static class Own {
        @Test
        void runs(Barnabas broker) {
            GIVEN.add(broker.bootstrapServers());
        }
    }

    static class OwnToo extends Own {}

    @WithBarnabas(shared = true)
    static class Shared {
        @Test
        void runs(Barnabas broker) {
            GIVEN.add(broker.bootstrapServers());
        }
    }

    static class SharedToo extends Shared {}

    @WithBarnabas(value = "num.partitions=2", shared = true)
    static class SharedWithOtherConfig {
        @Test
        void runs(Barnabas broker) {
            GIVEN.add(broker.bootstrapServers());
        }
    }

    @WithBarnabas(shared = true)
    static class Around {
        @Test
        void runs(Barnabas broker) {
            GIVEN.add(broker.bootstrapServers());
        }

        @Nested
        class Inside {
            @Test
            void runs(Barnabas broker) {
                GIVEN.add(broker.bootstrapServers());
            }
        }
    }

    @WithBarnabas("num.partitions=3")
    static class Annotated {
        @Test
        void runs(Barnabas broker) throws Exception {
            GIVEN.add(partitions(broker.bootstrapServers()));
        }
    }

    static class Registered {
        @RegisterExtension
        static final BarnabasExtension KAFKA = BarnabasExtension.perClass().with("num.partitions", "5");

        @Test
        void runs() throws Exception {
            GIVEN.add(partitions(KAFKA.bootstrapServers()));
        }
    }
}
