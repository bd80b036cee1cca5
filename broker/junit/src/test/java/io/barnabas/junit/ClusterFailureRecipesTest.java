package io.barnabas.junit;

import java.util.concurrent.ExecutionException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The same recipes on three nodes with logins and ACLs. The nodes use the listener of the clients. */
@WithBarnabas(nodes = 3, users = "shop:secret", acls = "allow shop producer topic:other")
@Tag("slow")
class ClusterFailureRecipesTest extends FailureRecipesTest {
    @Test
    void aNewLeader() throws Exception {
        var producer = producer("acks", "all");
        int first = kafka.leader(topic, 0);
        producer.send(order).get();
        kafka.moveLeader(topic, 0);
        producer.send(order).get();
        assertEquals(2, committedRecords());
        assertNotEquals(first, kafka.leader(topic, 0));
    }

    @Test
    void neitherNodesNorTheExtensionNoticeAnOutage() {
        var outage = kafka.fault(FaultRule.outage());
        int first = kafka.leader(topic, 0);
        assertEquals(kafka.moveLeader(topic, 0), kafka.leader(topic, 0));
        kafka.restart(first);
        assertEquals(0, outage.hits());
        outage.remove();
    }

    @Test
    void aRuleAndItsHitsOutliveARestart() throws Exception {
        int node = kafka.leader(topic, 0);
        var fault = kafka.fault("lose-response api=Produce times=2 node=" + node);
        assertThrows(ExecutionException.class, producer("retries", 0).send(order)::get);
        kafka.restart(node);
        while (kafka.leader(topic, 0) != node) {
            kafka.moveLeader(topic, 0);
        }
        producer("enable.idempotence", false).send(order).get();
        assertEquals(2, fault.hits());
        assertEquals(3, committedRecords());
    }
}
