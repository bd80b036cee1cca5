package io.barnabas.broker.security.principal;

import io.barnabas.broker.plugin.PluginException;
import io.barnabas.broker.plugin.PluginThreads;
import io.barnabas.broker.text.TerminalEscapes;

/** The limits for callback handlers and principal builders. */
public final class LoginPluginLimits {
    /** Below the time for a whole login, so that the log names the plugin as the reason. */
    public static final long ANSWER_MS = 9_000;

    /** Names and messages go into logs and responses, whose strings hold 32,767 bytes. */
    public static final int MAX_TEXT_CHARS = 4096;

    /** One address gets a quarter, and all clients behind a load balancer may have the same. */
    private static final int THREADS = 64;

    private static final int WAITING_PER_CLIENT = 1_000;

    private LoginPluginLimits() {}

    public static PluginThreads threads(String name) {
        return new PluginThreads(name, THREADS, WAITING_PER_CLIENT);
    }

    public static PluginException tooLate() {
        return new PluginException("The plugin has not answered within " + ANSWER_MS + " ms.");
    }

    public static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS));
    }

    /** A plugin may quote a client, who must not forge lines. */
    public static String forLog(String text) {
        return TerminalEscapes.name(shortened(String.valueOf(text)));
    }
}
