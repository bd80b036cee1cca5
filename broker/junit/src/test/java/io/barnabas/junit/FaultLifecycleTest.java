package io.barnabas.junit;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.platform.testkit.engine.EngineTestKit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

@WithBarnabas
class FaultLifecycleTest {
    @Test
    void aRuleThatNeverFiresFailsItsTestAndNoOther() {
        var tests = EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(Forgetful.class))
                .execute()
                .testEvents();
        tests.assertStatistics(count -> count.failed(1).succeeded(1));
        var failure = tests.failed().list().toString();
        assertTrue(failure.contains("(disconnect always) has never fired"), failure);
    }

    @WithBarnabas
    @TestMethodOrder(MethodOrderer.MethodName.class)
    static class Forgetful {
        @Test
        void first(Barnabas kafka) {
            kafka.fault(FaultRule.outage());
        }

        @Test
        void second(Barnabas kafka) throws Exception {
            try (var admin = Admin.create(kafka.adminConfig())) {
                assertEquals(Set.of(), admin.listTopics().names().get());
            }
        }
    }

    @Test
    void waitingAndClosingFailWithoutAHit(Barnabas kafka) {
        var fault = kafka.fault(FaultRule.hold(KafkaApi.JOIN_GROUP).group("my shop"));
        assertThrows(AssertionError.class, () -> fault.awaitHits(1, Duration.ZERO));
        assertThrows(AssertionError.class, fault::close);
    }

    @Test
    void theEndOfATestLeavesTheRulesOfAParallelOne(Barnabas kafka) {
        var mine = kafka.fault("hold client=mine");
        var other = CompletableFuture.supplyAsync(
                        () -> {
                            kafka.openFaults().testBegins("other");
                            return assertTimeoutPreemptively(
                                    Duration.ofMinutes(1), () -> kafka.fault("hold client=other"));
                        },
                        task -> new Thread(task).start())
                .join();
        kafka.openFaults().testEnds("other", false);
        assertEquals(List.of(true, false), List.of(mine.isOpen(), other.isOpen()));
        mine.remove();
    }

    @Test
    void theConstantsAreThoseThatTheBrokerAccepts(Barnabas kafka) {
        assertEquals(names(KafkaApi.values()), accepted(kafka, "hold api=%s", ApiKey.values()));
        assertEquals(names(KafkaError.values()), accepted(kafka, "error %s api=Produce", ErrorCode.values()));
    }

    @Test
    void typedRulesSayTheSameAsLines(Barnabas kafka) {
        Map.of(
                        FaultRule.delay(KafkaApi.FETCH, Duration.ofSeconds(2))
                                .topic("a")
                                .partition(1),
                        "delay 2000ms api=FETCH topic=a partition=1",
                        FaultRule.errorAfter(KafkaApi.END_TXN, KafkaError.NOT_COORDINATOR)
                                .user("b")
                                .node(1),
                        "error-after NOT_COORDINATOR api=END_TXN user=b node=1",
                        FaultRule.disconnect(KafkaApi.METADATA).skip(2).times(3),
                        "disconnect api=METADATA skip=2 times=3")
                .forEach((rule, line) -> assertTrue(kafka.fault(rule).toString().contains(line), line));
        kafka.clearFaults();
    }

    @Test
    void theKeyTurnsRulesOff() {
        try (var kafka = Barnabas.start(Map.of("test.faults.enable", "false"))) {
            var refusal = assertThrows(IllegalStateException.class, () -> kafka.fault("hold"));
            assertTrue(refusal.getMessage().contains("test.faults.enable"), refusal.getMessage());
        }
    }

    private static List<String> names(Enum<?>[] constants) {
        return Stream.of(constants).map(Enum::name).toList();
    }

    private static List<String> accepted(Barnabas kafka, String form, Enum<?>[] constants) {
        return names(constants).stream()
                .filter(name -> {
                    try {
                        kafka.fault(form.replace("%s", name)).remove();
                        return true;
                    } catch (IllegalArgumentException refused) {
                        return false;
                    }
                })
                .toList();
    }
}
