package io.barnabas.broker.network.admission;

import java.net.SocketAddress;

/** Receives the reason when this node closes a connection. */
public interface ClosingReports {
    /** Takes a sentence without a full stop, in which "it" is the other side. */
    void closing(SocketAddress from, String why);
}
