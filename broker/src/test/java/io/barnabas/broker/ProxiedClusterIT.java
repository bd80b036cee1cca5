package io.barnabas.broker;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.broker.testing.ClusterPlan;
import io.barnabas.broker.testing.TestCluster;
import io.barnabas.broker.testing.TestProxy;
import io.barnabas.harness.FreePorts;
import io.barnabas.metadata.controller.Controller;
import io.barnabas.protocol.message.DescribeClusterResponse.DescribeClusterBroker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.barnabas.storage.testing.Wait.await;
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
    private ClusterPlan plan;
    private TestCluster nodes;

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
        plan = new ClusterPlan(home).combined(1, 2, 3).brokers(NODES);
        nodes = new TestCluster(plan);
        var voters = new ArrayList<String>();
        for (int id = 1; id < NODES; id++) {
            voters.add(id + "@" + proxied(plan.controllerPort(id)));
        }
        plan.set("controller.quorum.voters", String.join(",", voters))
                .set("broker.session.timeout.ms", "600000")
                .set("controller.quorum.fetch.timeout.ms", "8000");
        for (int id : plan.ids()) {
            plan.setOn(id, Map.of("advertised.listeners", "PLAINTEXT://" + proxied(plan.brokerPort(id))));
        }
        nodes.startAll();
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

            restart(List.of(plan.brokerPort(NODES), plan.brokerPort(active % 3 + 1), plan.controllerPort(active)));
            restart(List.copyOf(proxies.keySet()));
            await("the proxies are in use again", () -> proxies.values().stream()
                    .allMatch(TestProxy::isInUse));

            assertEquals(List.of(), log.lines("It is fenced"));
            assertEquals(List.of(), log.lines("is the active controller"));
        }
    }

    @Test
    void aControllerRegistersTheAddressThatItAdvertises() throws Exception {
        plan = new ClusterPlan(home).combined(1).dynamicQuorum();
        nodes = new TestCluster(plan);
        var address = proxied(plan.controllerPort(1)).replace("127.0.0.1", "localhost");
        plan.set("controller.quorum.bootstrap.servers", address)
                .set(
                        "advertised.listeners",
                        "PLAINTEXT://127.0.0.1:" + plan.brokerPort(1) + ",CONTROLLER://" + address);
        nodes.startAll();

        DescribeClusterBroker controller = nodes.controllers(1).brokers().get(0);
        assertEquals(address, controller.host() + ":" + controller.port());
    }
}
