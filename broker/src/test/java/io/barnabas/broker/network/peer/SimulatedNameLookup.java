package io.barnabas.broker.network.peer;

import java.net.InetAddress;
import java.net.UnknownHostException;

/** The real {@link PeerAddressLookup} of one simulated process, with a name server that can fail. */
public final class SimulatedNameLookup {
    private final PeerAddressLookup lookup = new PeerAddressLookup(Runnable::run).using(this::ask);
    private boolean isServerUp;

    public boolean finds(String host, boolean isNameServerUp) {
        isServerUp = isNameServerUp;
        return !lookup.addressesOf(host, true)
                .toCompletableFuture()
                .join()
                .all()
                .isEmpty();
    }

    private InetAddress[] ask(String host) throws UnknownHostException {
        if (!isServerUp) {
            throw new UnknownHostException(host + ": Temporary failure in name resolution");
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }
}
