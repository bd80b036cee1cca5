package io.barnabas.broker;

import java.util.HashMap;
import java.util.Map;

import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.network.socket.SocketBuffers;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SocketBuffersTest {
    @Test
    void withoutKeysTheKernelChoosesAndNotKafkasDefaults() {
        var config = with(Map.of());
        assertEquals(SocketBuffers.OF_KERNEL, BoundListeners.settings(config).buffers());
        assertEquals(Map.of(), optionsToBrokers(config));
    }

    @Test
    void keysThatAreSetAreObeyed() {
        var config = with(Map.of(
                "socket.send.buffer.bytes", "102400",
                "socket.receive.buffer.bytes", "50000",
                "replica.socket.receive.buffer.bytes", "65536"));
        assertEquals(
                new SocketBuffers(102_400, 50_000),
                BoundListeners.settings(config).buffers());
        assertEquals(Map.of(ChannelOption.SO_RCVBUF, 65_536), optionsToBrokers(config));
    }

    @Test
    void minusOneMeansTheKernelsChoice() {
        var config = with(Map.of("replica.socket.receive.buffer.bytes", "-1"));
        assertEquals(Map.of(), optionsToBrokers(config));
    }

    private static BrokerConfig with(Map<String, String> keys) {
        var all = new HashMap<>(keys);
        all.put("process.roles", "broker,controller");
        all.put("node.id", "1");
        all.put("listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093");
        all.put("controller.listener.names", "CONTROLLER");
        all.put("controller.quorum.voters", "1@localhost:9093");
        return BrokerConfig.of(all);
    }

    private static Map<ChannelOption<?>, Object> optionsToBrokers(BrokerConfig config) {
        return BoundListeners.buffersToBrokers(config)
                .applyTo(new Bootstrap())
                .config()
                .options();
    }
}
