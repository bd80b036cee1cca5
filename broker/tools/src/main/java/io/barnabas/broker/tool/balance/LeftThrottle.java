package io.barnabas.broker.tool.balance;

import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.MoveNotes;
import io.barnabas.broker.text.Table;
import io.barnabas.protocol.ApiException;

/** Finds out whether a command has ended without restoring the throttle. */
public final class LeftThrottle {
    /** Long enough for clocks that differ a little. */
    private static final int SILENT_MS = 60_000;

    private LeftThrottle() {}

    /** A sentence for the user; empty if nothing is left, or if the user may not read the configs of brokers. */
    public static Optional<String> sentence(Client client) {
        try {
            var state = new MoveNotes(client).read();
            return state.note()
                    .map(Note::parse)
                    .filter(note -> !note.throttled().isEmpty())
                    .filter(note -> state.commands().stream().allMatch(CommandId::isGone)
                            || System.currentTimeMillis() - note.timeMs() > SILENT_MS)
                    .map(note -> "\"barnabas " + Table.visible(note.command()) + "\" has left a replication throttle"
                            + " behind." + Table.visible(note.lowered())
                            + " Run it again to continue, or \"barnabas cluster balance --cancel\".");
        } catch (ApiException e) {
            return Optional.empty();
        }
    }
}
