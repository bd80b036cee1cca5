package io.barnabas.broker.tool.balance;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.UUID;
import java.util.regex.Pattern;

/** The name of a command in the cluster's queue: what it wants, its process, its machine and a random part. */
final class CommandId {
    private static final Pattern FORM = Pattern.compile("(?:move|cancel):([0-9]{1,18}):([^:]+):.*");
    private static final String UNKNOWN_HOST = "?";

    private CommandId() {}

    static String create(boolean cancels) {
        return (cancels ? "cancel:" : "move:") + ProcessHandle.current().pid() + ":" + host() + ":" + UUID.randomUUID();
    }

    static boolean cancels(String id) {
        return id.startsWith("cancel:");
    }

    /** Whether the command ran on this machine, and its process has ended. */
    static boolean isGone(String id) {
        var parts = FORM.matcher(id);
        return parts.matches()
                && !parts.group(2).equals(UNKNOWN_HOST)
                && parts.group(2).equals(host())
                && ProcessHandle.of(Long.parseLong(parts.group(1))).isEmpty();
    }

    static String describe(String id) {
        var parts = FORM.matcher(id);
        return parts.matches() ? "process " + parts.group(1) + " on " + parts.group(2) : id;
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostName().replaceAll("[^A-Za-z0-9.-]", "-");
        } catch (UnknownHostException e) {
            return UNKNOWN_HOST;
        }
    }
}
