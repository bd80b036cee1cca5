package io.barnabas.broker.client.connection;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TcpLinkSelectorTest {
    private static final List<HostPort> ADDRESSES = List.of(new HostPort("broker", 9092));

    @Test
    void aNameIsLeftOutWhileItsLookupHangs() {
        var answer = new CompletableFuture<InetAddress[]>();
        try (var links = new TcpLinkSelector(new SystemClientClock(() -> false, ms -> {}), host -> answer.join())) {
            assertEquals(List.of(), links.resolvedWithin(ADDRESSES, 1));

            answer.complete(new InetAddress[] {InetAddress.getLoopbackAddress()});
            assertEquals(ADDRESSES, links.resolvedWithin(ADDRESSES, Integer.MAX_VALUE));
        }
    }
}
