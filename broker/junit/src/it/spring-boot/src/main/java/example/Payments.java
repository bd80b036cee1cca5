package example;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

/** Two listeners that charge for orders. Only the second is idempotent. */
@Component
class Payments {
    final List<String> charged = new CopyOnWriteArrayList<>();

    /** A real application stores this in one transaction with the charge. */
    private final Set<String> paid = ConcurrentHashMap.newKeySet();

    @KafkaListener(topics = "naive", groupId = "naive", properties = "auto.offset.reset=earliest")
    void charge(String order) {
        charged.add(order);
    }

    @KafkaListener(topics = "mended", groupId = "mended", properties = "auto.offset.reset=earliest")
    void chargeOnce(String order) {
        if (paid.add(order)) {
            charged.add(order);
        }
    }
}
