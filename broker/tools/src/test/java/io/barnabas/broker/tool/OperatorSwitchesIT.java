package io.barnabas.broker.tool;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

import com.fasterxml.jackson.jr.ob.JSON;
import io.barnabas.harness.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.tool.Distribution.BIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Starts a broker with Kafka's variables for JMX and logs, which all commands of the test inherit. */
@Tag("slow")
class OperatorSwitchesIT {
    @TempDir
    Path dir;

    private Map<String, String> environment;

    private String run(String script, String words) throws Exception {
        var answer = Distribution.run(dir, environment, BIN.resolve(script), words.split(" "));
        assertEquals(0, answer.code(), answer::text);
        return answer.text();
    }

    @Test
    void jmxLevelsAndJsonWorkTogether() throws Exception {
        var ports = FreePorts.take(2);
        var server = "--bootstrap-server 127.0.0.1:" + ports.get(0);
        Files.writeString(
                dir.resolve("log4j2.yaml"), "Configuration: {monitorInterval: 5, Loggers: {Root: {level: ERROR}}}");
        environment = Map.of(
                "LOG_DIR", dir.toString(),
                "JMX_PORT", ports.get(1).toString(),
                "KAFKA_OPTS", "-Dcom.sun.management.jmxremote.host=127.0.0.1 -Djava.rmi.server.hostname=127.0.0.1",
                "EXTRA_ARGS", "-name node -loggc -Dextra=*",
                "CLASSPATH", "of-plugins/*",
                "KAFKA_LOG4J_OPTS", "-Dlog4j2.configurationFile=log4j2.yaml",
                "KAFKA_LOG4J_LOGGERS", "kafka.server.BrokerServer=INFO");
        var started = run("barnabas", "start -daemon --override logging.format=json --port " + ports.get(0));
        try {
            assertTrue(
                    started.contains("running at 127.0.0.1:") && started.contains("ignored: monitorInterval"), started);
            assertOptionsOfJvm(ports.get(1));
            run(
                    "kafka-configs.sh",
                    server
                            + " --entity-type broker-loggers --entity-name 1 --alter --add-config kafka.request.logger=DEBUG,"
                            + "state.change.logger=TRACE,kafka.network.RequestChannel$=WARN,kafka.server.ReplicaManager=WARN");
            Files.writeString(dir.resolve("client.properties"), "client.id=a\\nb\"");
            var create = server + " --command-config client.properties --create --if-not-exists --topic orders";
            run("kafka-topics.sh", create);
            run("kafka-topics.sh", create);
        } finally {
            run("barnabas", "stop");
        }
        var output = String.join("\n", messages("server.log"));
        assertTrue(output.contains("shut down completed"), output);
        assertFalse(output.contains("is starting on Java") || output.contains("Completed request"), output);
        assertTrue(Files.exists(dir.resolve("node-gc.log")) && Files.exists(dir.resolve("node.out")));
        assertTrue(messages("state-change.log").toString().contains("Partition orders-0: leader 1, ISR [1]"));
        assertRefusalIsInRequestLog();
    }

    @Test
    void theDoctorNoticesAnAuditLogThatCannotBeOpened() throws Exception {
        Files.createDirectory(dir.resolve("audit.log"));
        environment = Map.of("LOG_DIR", dir.toString());
        var port = FreePorts.take(1).get(0);
        run("barnabas", "start -daemon --override audit.log.enable=true --port " + port);
        try {
            run("barnabas", "topic create orders --server 127.0.0.1:" + port);
            var found = Distribution.run(
                    dir, environment, BIN.resolve("barnabas"), "doctor", "--server", "127.0.0.1:" + port);
            assertEquals(2, found.code(), found::text);
            assertTrue(found.text().contains("The audit log of node 1 has lost lines."), found::text);
        } finally {
            run("barnabas", "stop");
        }
    }

    @Test
    void toolsLeaveTheAgentToTheBroker() throws Exception {
        environment = Map.of(
                "KAFKA_OPTS",
                "-javaagent:absent.jar -Dcom.sun.management.jmxremote.port=none",
                "EXTRA_ARGS",
                "-javaagent:absent.jar",
                "JMX_PORT",
                "none");
        assertEquals(22, run("kafka-storage.sh", "random-uuid").strip().length());
    }

    @Test
    void aLocalClusterExplainsThatItsJmxPortIsTaken() throws Exception {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            environment = Map.of(
                    "JMX_PORT",
                    Integer.toString(taken.getLocalPort()),
                    "KAFKA_OPTS",
                    "-Dcom.sun.management.jmxremote.host=127.0.0.1");
            var answer = Distribution.run(
                    dir,
                    environment,
                    BIN.resolve("barnabas"),
                    "cluster",
                    "start",
                    "--port",
                    FreePorts.take(1).get(0).toString());
            assertEquals(1, answer.code(), answer::text);
            assertTrue(answer.text().contains("Port already in use: " + taken.getLocalPort()), answer::text);
            assertTrue(answer.text().contains("Each node gets JMX_PORT,"), answer::text);
        }
    }

    @SuppressWarnings("BanJNDI") // Remote JMX has no other way in, and the server is that of this test.
    private static void assertOptionsOfJvm(int port) throws Exception {
        try (var jmx = JMXConnectorFactory.connect(
                new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + port + "/jmxrmi"))) {
            var beans = jmx.getMBeanServerConnection();
            var runtime = new ObjectName("java.lang:type=Runtime");
            assertTrue(List.of((String[]) beans.getAttribute(runtime, "InputArguments"))
                    .contains("-Dextra=*"));
            assertFalse(beans.getAttribute(runtime, "ClassPath").toString().contains("of-plugins"));
        }
    }

    private void assertRefusalIsInRequestLog() throws Exception {
        var lines = messages("kafka-request.log");
        var line = lines.stream()
                .filter(each -> each.contains("TOPIC_ALREADY_EXISTS"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(lines));
        var request = JSON.std.mapFrom(line.substring("Completed request:".length()));
        var header = (Map<?, ?>) request.get("requestHeader");
        assertEquals("CREATE_TOPICS", header.get("requestApiKeyName"));
        assertEquals("a\nb\"", header.get("clientId"));
        assertEquals("User:ANONYMOUS", request.get("principal"));
        assertEquals("127.0.0.1", request.get("clientAddress"));
        assertTrue(((Number) request.get("totalTimeMs")).doubleValue() > 0, line);
        assertFalse(lines.toString().contains("orders"), "a part of a body was logged");
    }

    private List<String> messages(String file) throws Exception {
        var messages = new ArrayList<String>();
        for (var line : Files.readAllLines(dir.resolve(file))) {
            messages.add((String) JSON.std.mapFrom(line).get("message"));
        }
        return messages;
    }
}
