package example;

import java.time.Duration;
import java.util.List;

import io.barnabas.junit.FaultRule;
import io.barnabas.junit.KafkaApi;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.opentest4j.AssertionFailedError;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.core.KafkaTemplate;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** One test for two listeners: an order is charged once, although the group rebalances before its commit. */
class PaymentsTest extends WithKafka {
    @Autowired
    KafkaTemplate<String, String> template;

    @Autowired
    Payments payments;

    @BeforeEach
    void forgetCharges() {
        payments.charged.clear();
    }

    @Test
    void aListenerThatIsNotIdempotentFails() {
        var failure = assertThrows(AssertionFailedError.class, () -> chargesEachOrderOnce("naive", "naive"));
        assertEquals(List.of("order 1", "order 1", "order 2"), failure.getActual().getValue());
    }

    @Test
    void theMendedListenerPasses() throws Exception {
        chargesEachOrderOnce("mended", "mended");
    }

    private void chargesEachOrderOnce(String topic, String group) throws Exception {
        var kafka = KAFKA.cluster();
        try (var commit = kafka.fault(FaultRule.hold(KafkaApi.OFFSET_COMMIT).group(group))) {
            template.send(topic, "order 1").get();
            commit.awaitHits(1);
            kafka.evictMembers(group);
        }
        template.send(topic, "order 2").get();
        await().atMost(Duration.ofMinutes(1)).until(() -> payments.charged.contains("order 2"));
        assertEquals(List.of("order 1", "order 2"), payments.charged);
    }
}
