package io.barnabas.broker.client.connection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.channels.Selector;
import java.util.List;

/** The links of a client over the sockets of this machine. */
public final class TcpLinkSelector implements LinkSelector {
    private final ClientClock clock;
    private Selector selector;

    public TcpLinkSelector(ClientClock clock) {
        this.clock = clock;
    }

    @Override
    public TransportLayer open(HostPort address, int connectMs) throws UnknownHostException {
        var candidates = List.of(InetAddress.getAllByName(address.host()));
        return new TcpLink(selector(), clock, candidates, address.port(), connectMs);
    }

    @Override
    public void select(int maxWaitMs) {
        try {
            if (maxWaitMs > 0) {
                selector().select(maxWaitMs);
            } else {
                selector().selectNow();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        selector.selectedKeys().clear();
    }

    private Selector selector() {
        try {
            if (selector == null) {
                selector = Selector.open();
            }
            return selector;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            if (selector != null) {
                selector.close();
            }
        } catch (IOException e) {
            // Nothing is left to select, so this failure does not matter.
        }
        selector = null;
    }
}
