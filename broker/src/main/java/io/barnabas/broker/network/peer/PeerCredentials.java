package io.barnabas.broker.network.peer;

import java.util.concurrent.CompletionStage;

/** Finds out how to secure a new connection. Any thread; never blocks. */
interface PeerCredentials {
    /** Completes on any thread. The message of a failure is a part of a sentence in which "it" is the other side. */
    CompletionStage<PeerSecurity> toConnect();
}
