package io.barnabas.broker.simulation.machines;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.tool.mirror.CommandOutput;
import io.barnabas.protocol.wire.ApiMessage;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** One run of a command: its time, its output, and its steps, at each of which something may happen to it. */
public final class CommandProcess implements ClientClock, CommandOutput {
    /** A command that needs longer hangs: each of its waits has a timeout. */
    private static final long LONGEST_MS = 600_000;
    /** How long a request of a killed command may still be on its way. */
    public static final long MAX_LATE_MS = 3_000;

    private final SimulatedTime time;
    private final EventQueue events;
    private final Consumer<String> reader;
    private final long beganMs;
    private Predicate<ApiMessage> moment = request -> false;
    private Consumer<CommandProcess> accident;
    private boolean isKilled;

    /** Unwinds a command, which catches no errors. */
    public static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /** @param reader gets each line of the output */
    public CommandProcess(SimulatedTime time, Consumer<String> reader) {
        this.time = time;
        this.events = time.events();
        this.reader = reader;
        beganMs = events.nowMs();
    }

    /** Asks {@code when} before each request, and with null before each pause, until it says yes. */
    public void plan(Predicate<ApiMessage> when, Consumer<CommandProcess> what) {
        moment = when;
        accident = what;
    }

    public void kill() {
        events.log("command: is killed");
        isKilled = true;
    }

    /** Sends a request. If the command is killed now, the request may arrive all the same, and late. */
    void send(ApiMessage request, Runnable sending) {
        step(request);
        if (isKilled && events.chance(0.7)) {
            long lateMs = events.chance(0.5) ? 0 : events.between(0, MAX_LATE_MS);
            // Its content may depend on a salt, which does not come from the seed.
            events.log("command: in " + lateMs + " ms arrives "
                    + request.getClass().getSimpleName());
            events.afterMs(lateMs, sending);
        }
        requireAlive();
        sending.run();
    }

    private void step(ApiMessage request) {
        requireAlive();
        assertTrue(nowMs() - beganMs < LONGEST_MS, "The command hangs");
        if (accident != null && moment.test(request)) {
            var now = accident;
            accident = null;
            now.accept(this);
        }
    }

    private void requireAlive() {
        if (isKilled) {
            throw new Killed();
        }
    }

    @Override
    public long nowMs() {
        return events.nowMs();
    }

    @Override
    public void pause(long ms) {
        step(null);
        requireAlive();
        time.pass(ms);
    }

    @Override
    public boolean isInterrupted() {
        return false;
    }

    @Override
    public void say(String sentence) {
        reader.accept(sentence);
    }

    @Override
    public void warn(String sentence) {
        reader.accept(sentence);
    }

    @Override
    public void progress(String line) {
        if (line.startsWith("Waiting")) {
            reader.accept(line);
        }
    }

    @Override
    public void result(Map<String, Object> json, List<String> lines) {
        lines.forEach(reader);
    }
}
