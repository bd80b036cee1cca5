package io.barnabas.broker.handler.security;

import java.util.List;

import io.barnabas.broker.request.Handler;
import io.barnabas.broker.request.UnsupportedLog;

/** Gives the tests of other packages the handlers of the two SASL APIs. */
public final class SaslHandlers {
    private SaslHandlers() {}

    public static List<Handler<?>> all() {
        return List.of(new SaslHandshakeHandler(new UnsupportedLog(System::nanoTime)), new SaslAuthenticateHandler());
    }
}
