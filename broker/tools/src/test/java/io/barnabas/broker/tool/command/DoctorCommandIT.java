package io.barnabas.broker.tool.command;

import java.nio.file.Path;
import java.util.Map;

import io.barnabas.broker.client.doctor.FindingKind;
import io.barnabas.broker.testing.TestBroker;
import io.barnabas.harness.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** {@code barnabas doctor} at a single node. */
@Tag("slow")
class DoctorCommandIT {
    @TempDir
    Path dir;

    @Test
    void aWrongAdvertisedAddressIsFoundUntilItIsCorrected() throws Exception {
        var ports = FreePorts.take(2);
        var real = "127.0.0.1:" + ports.get(0);
        var wrong = "127.0.0.1:" + ports.get(1);
        var doctor = new DoctorTrial(() -> real);
        assertEquals(1, doctor.examine().code());

        try (var broker = start("own", real, wrong)) {
            assertEquals(real, broker.bootstrapServers());
            doctor.awaitFinding(
                    FindingKind.ADDRESS_UNREACHABLE, "Tried " + wrong, "Set advertised.listeners of node 1");
            var json = doctor.examine("--json").out();
            assertTrue(
                    json.contains("\"findings\":[{\"kind\":\"address-unreachable\",\"severity\":\"critical\""), json);
            assertFalse(json.contains("node-down") || json.contains("\"unchecked\":[]"), json);
            try (var other = start("other", wrong, wrong)) {
                doctor.awaitFinding(
                        FindingKind.ADDRESS_UNREACHABLE, other.bootstrapServers() + ": a broker of the cluster");
            }
        }
        try (var broker = start("own", real, real)) {
            assertEquals(
                    0,
                    new Running(broker.bootstrapServers(), "hello\n", "produce greetings")
                            .answer()
                            .code());
            doctor.awaitQuiet();
            var topics = new Running(real, "", "kafka-topics --list").answer();
            assertEquals("greetings\n", topics.out(), "the doctor creates no topic, not even an internal one");
        }
    }

    @Test
    void aUserWithoutRightsIsNotToldThatAllIsWell() throws Exception {
        var settings = Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true");
        try (var broker = TestBroker.start(dir, settings)) {
            var doctor = new DoctorTrial(broker::bootstrapServers);
            var server = " --server " + broker.bootstrapServers();
            doctor.apply("topic create secret" + server);
            doctor.apply("acl allow anna read topic:secret" + server);

            var answer = doctor.awaitReport(
                    report -> report.code() == 3 && report.out().contains("Not checked: hidden topics."));
            assertTrue(answer.out().endsWith("but not everything was checked.\n"), answer::toString);
            assertFalse(answer.out().contains("secret"), answer::toString);

            doctor.apply("acl allow anna describe cluster" + server);
            doctor.awaitReport(report -> report.code() == 3 && report.out().contains("Not checked: controllers."));
        }
    }

    private TestBroker start(String folder, String address, String advertised) throws Exception {
        return TestBroker.start(
                dir.resolve(folder),
                Map.of(
                        "listeners",
                        "PLAINTEXT://" + address + ",CONTROLLER://127.0.0.1:0",
                        "advertised.listeners",
                        "PLAINTEXT://" + advertised));
    }
}
