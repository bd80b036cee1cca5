package io.barnabas.broker;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.TestNodes;
import io.barnabas.broker.testing.TestProxy;
import io.barnabas.harness.FreePorts;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.broker.testing.TestNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Three voters and a broker, with a proxy in front of every listener. The timeouts are so long that only the fast
 * failover can fence a broker or replace the active controller.
 */
@Tag("suite-cluster")
class ProxiedClusterIT {
    private static final int NODES = 4;
    /** The length of a fault, which is much longer than the fast failover needs. */
    private static final long OUTAGE_MS = 2_000;

    @TempDir
    Path home;

    private final Map<Integer, TestProxy> proxies = new HashMap<>();
    private final Map<Integer, Integer> advertised = new HashMap<>();
    private TestNodes nodes;

    @AfterEach
    void stop() throws Exception {
        nodes.close();
        for (var proxy : proxies.values()) {
            proxy.close();
        }
    }

    /** Returns the address of a new proxy for a port. */
    private String proxied(int port) throws Exception {
        advertised.put(port, FreePorts.take(1).get(0));
        proxies.put(port, new TestProxy(advertised.get(port), port));
        return "127.0.0.1:" + advertised.get(port);
    }

    private void startCluster() throws Exception {
        nodes = new TestNodes(home, NODES);
        var voters = new ArrayList<String>();
        for (int id = 1; id < NODES; id++) {
            voters.add(id + "@" + proxied(nodes.controllerPort(id)));
        }
        for (int id = 1; id <= NODES; id++) {
            var settings = new HashMap<String, String>();
            settings.put("controller.quorum.voters", String.join(",", voters));
            settings.put("advertised.listeners", "PLAINTEXT://" + proxied(nodes.brokerPort(id)));
            settings.put("broker.session.timeout.ms", "600000");
            settings.put("controller.quorum.fetch.timeout.ms", "8000");
            if (id == NODES) {
                settings.put("process.roles", "broker");
                settings.put("listeners", "PLAINTEXT://127.0.0.1:" + nodes.brokerPort(id));
            }
            nodes.start(id, settings);
        }
        for (int id = 1; id <= NODES; id++) {
            nodes.node(id);
        }
    }

    private void restart(List<Integer> ports) throws Exception {
        for (int port : ports) {
            proxies.get(port).close();
        }
        TimeUnit.MILLISECONDS.sleep(OUTAGE_MS);
        for (int port : ports) {
            proxies.get(port).start(port);
        }
    }

    @Test
    @Tag("long")
    void proxiesThatRestartChangeNothing() throws Exception {
        startCluster();
        try (var log = CapturedLog.of(Controller.class.getName())) {
            int active = nodes.controllers(1).controllerId();

            restart(List.of(nodes.brokerPort(NODES), nodes.brokerPort(active % 3 + 1), nodes.controllerPort(active)));
            restart(List.copyOf(proxies.keySet()));
            await("the proxies are in use again", () -> proxies.values().stream()
                    .allMatch(TestProxy::isInUse));

            assertEquals(List.of(), log.lines("It is fenced"));
            assertEquals(List.of(), log.lines("is the active controller"));
        }
    }

    @Test
    void aControllerRegistersTheAddressThatItAdvertises() throws Exception {
        nodes = new TestNodes(home, 1);
        var address = proxied(nodes.controllerPort(1)).replace("127.0.0.1", "localhost");
        nodes.start(
                1,
                Map.of(
                        "controller.quorum.voters",
                        "",
                        "controller.quorum.bootstrap.servers",
                        address,
                        "advertised.listeners",
                        "PLAINTEXT://127.0.0.1:" + nodes.brokerPort(1) + ",CONTROLLER://" + address));
        nodes.node(1);

        DescribeClusterBroker controller = nodes.controllers(1).brokers().get(0);
        assertEquals(address, controller.host() + ":" + controller.port());
    }
}
