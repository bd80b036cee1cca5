package io.barnabas.broker.tool.balance;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.Deadline;
import io.barnabas.broker.client.MoveNotes;
import io.barnabas.broker.client.OwnConfigs;
import io.barnabas.broker.client.OwnConfigs.Setting;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;

/** The right to move replicas, which one command has at a time, and the {@link Note} that comes with it. */
final class Claim {
    private final MoveNotes notes;
    private final OwnConfigs configs;
    private final Retries retries;
    private final Report report;
    private final Pace pace;
    private final String command;
    private final String id;
    private Note note;
    private Deadline beat = Deadline.now();
    private boolean heedsCancel;

    /** Prepares the claim of a command. One that cancels asks the command at work to stop, and waits for that. */
    Claim(Client client, Retries retries, Report report, Pace pace, String command, boolean cancels) {
        notes = new MoveNotes(client);
        configs = new OwnConfigs(client);
        this.retries = retries;
        this.report = report;
        this.pace = pace;
        this.command = command;
        id = CommandId.create(cancels);
        heedsCancel = !cancels;
    }

    /** Takes the right, also from a command that has crashed. Throws ApiException if another one is at work. */
    void acquire() {
        try {
            note = awaitTurn().map(Note::parse).orElse(Note.empty(command));
        } catch (Stop | ApiException e) {
            retries.allowTidying();
            try {
                leaveQueue();
            } catch (ApiException again) {
                // The next command removes the entry.
                e.addSuppressed(again);
            }
            throw e;
        }
    }

    private Optional<String> awaitTurn() {
        MoveNotes.State seen = null;
        var silence = Deadline.never();
        while (true) {
            var state = retries.get(notes::read);
            if (!state.commands().contains(id)) {
                retries.run(() -> notes.enqueue(id));
                continue;
            }
            var first = state.commands().get(0);
            if (first.equals(id)) {
                return state.note();
            }
            boolean isNew = seen == null || !seen.commands().get(0).equals(first);
            boolean isAlive = !isNew && !seen.note().equals(state.note());
            if (CommandId.isGone(first) || (!isNew && !isAlive && silence.hasPassed())) {
                retries.run(() -> notes.remove(first));
                continue;
            }
            if (isAlive && heedsCancel) {
                throw new ApiException(
                        ErrorCode.REASSIGNMENT_IN_PROGRESS,
                        "Another command is moving replicas: " + CommandId.describe(first)
                                + ". Wait for it, or stop it with \"barnabas cluster balance --cancel\".");
            }
            if (isNew) {
                report.notice("Waiting up to " + (pace.silentMs() / 1_000) + " s for a sign of life from another"
                        + " command, " + CommandId.describe(first) + " ...");
            }
            if (isNew || isAlive) {
                seen = state;
                silence = Deadline.in(pace.silentMs());
            }
            retries.pause(pace.pollMs());
        }
    }

    Note note() {
        return note;
    }

    /** Shows that this command is alive, if that is due. Throws {@link Stop} if it must end. */
    void keep() {
        if (beat.hasPassed()) {
            write(note, Map.of());
        } else {
            retries.run(this::check);
        }
    }

    /** Lets the next steps run although somebody has asked to cancel, because they do just that. */
    void ignoreCancel() {
        heedsCancel = false;
    }

    /** Throws {@link Stop} unless this command may still change the cluster. */
    void check() {
        var commands = notes.read().commands();
        if (commands.indexOf(id) != 0) {
            throw new Stop(
                    Stop.Why.REPLACED, "Another command has taken over, because this one was silent for too long.");
        }
        if (heedsCancel && commands.stream().anyMatch(CommandId::cancels)) {
            throw new Stop(Stop.Why.CANCELLED, "Stopped by \"barnabas cluster balance --cancel\".");
        }
    }

    /** Stores the note, in one step with changes of the defaults of all brokers. */
    void write(Note next, Map<Setting, Optional<String>> defaults) {
        // Kept before it is sent: a request without a response may have taken effect.
        note = next.signed(command, System.currentTimeMillis());
        store(Optional.of(note.text()), defaults);
        beat = Deadline.in(pace.beatMs());
    }

    /** Deletes the note, in one step with changes of the defaults of all brokers. */
    void deleteNote(Map<Setting, Optional<String>> defaults) {
        store(Optional.empty(), defaults);
        note = Note.empty(command);
    }

    private void store(Optional<String> text, Map<Setting, Optional<String>> defaults) {
        Map<Setting, Optional<String>> all = new HashMap<>(defaults);
        all.put(Setting.ofAllBrokers(MoveNotes.NOTE), text);
        change(() -> configs.write(all));
    }

    /** Runs a step that changes the cluster. Each attempt makes sure of the right first, since waits can be long. */
    void change(Runnable step) {
        retries.run(() -> {
            check();
            step.run();
        });
    }

    void release() {
        retries.run(this::leaveQueue);
    }

    private void leaveQueue() {
        int place = notes.read().commands().indexOf(id);
        if (place == 0) {
            notes.deleteQueue();
        } else if (place > 0) {
            notes.remove(id);
        }
    }
}
