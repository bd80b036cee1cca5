package example;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.kafka.core.KafkaTemplate;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ShopTest extends WithKafka {
    @Test
    void theListenerGetsAnOrder(@Autowired KafkaTemplate<String, String> template, @Autowired Shop shop)
            throws Exception {
        template.send("orders", "two teapots").get();
        assertEquals("two teapots", shop.orders.poll(1, TimeUnit.MINUTES));
    }
}
