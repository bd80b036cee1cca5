package io.barnabas.broker.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** What the commands that move replicas keep in the cluster's metadata: two defaults of all brokers. */
public final class MoveNotes {
    /** The key of what a command must undo. A command that is at work changes the value every few seconds. */
    public static final String NOTE = "balance.note";

    /** The key of the queue of commands. The first one may work. */
    public static final String COMMANDS = "balance.commands";

    private static final Setting QUEUE = Setting.ofAllBrokers(COMMANDS);
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    /** Both values at one moment. */
    public record State(List<String> commands, Optional<String> note) {}

    private final OwnConfigs configs;

    public MoveNotes(Client client) {
        configs = new OwnConfigs(client);
    }

    public State read() {
        var note = Setting.ofAllBrokers(NOTE);
        var values = configs.read(List.of(QUEUE, note));
        if (values.values().stream().anyMatch(value -> value.text() == null)) {
            throw tooOld();
        }
        var queue = values.containsKey(QUEUE) ? values.get(QUEUE).text() : "";
        return new State(
                Stream.of(queue.split(",", -1)).filter(id -> !id.isEmpty()).toList(),
                Optional.ofNullable(values.get(note)).map(OwnConfigs.Value::text));
    }

    /** Adds a command to the end of the queue. The controller does that, so two commands agree on their order. */
    public void enqueue(String command) {
        try {
            configs.alter(Map.of(QUEUE, Optional.of(command)), APPEND);
        } catch (ApiException e) {
            throw e.error() == ErrorCode.INVALID_CONFIG ? tooOld() : e;
        }
    }

    public void remove(String command) {
        configs.alter(Map.of(QUEUE, Optional.of(command)), SUBTRACT);
    }

    /** Deletes the queue. Only its first command may do so; the others then enter it again. */
    public void deleteQueue() {
        configs.write(Map.of(QUEUE, Optional.empty()));
    }

    private static ApiException tooOld() {
        return new ApiException(
                ErrorCode.UNSUPPORTED_VERSION,
                "Replicas cannot be moved while a node runs an earlier release, which does not know the key " + COMMANDS
                        + ". \"barnabas cluster upgrade\" names such brokers, but not nodes that are only controllers."
                        + " Restart these nodes with this version of Barnabas, and repeat the command.");
    }
}
