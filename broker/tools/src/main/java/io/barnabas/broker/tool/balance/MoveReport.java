package io.barnabas.broker.tool.balance;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.planner.ReassignmentPlan;
import io.barnabas.broker.text.Json;
import io.barnabas.broker.text.Size;
import io.barnabas.broker.text.Table;
import io.barnabas.broker.tool.terminal.Progress;
import io.barnabas.broker.tool.terminal.Streams;

/** Tells the user about a plan and its progress: with a bar, in plain lines, or with one JSON object a line. */
final class MoveReport {
    private static final int LISTED = 20;
    private static final int BAR_WIDTH = 20;
    private static final int LINE_MS = 5_000;

    private final Streams streams;
    private final boolean json;
    private final Progress bar;
    private final ClientClock clock;
    private long nextLineMs;

    MoveReport(Streams streams, boolean json, ClientClock clock) {
        this.clock = clock;
        this.streams = streams;
        this.json = json;
        bar = new Progress(streams);
    }

    /** Shows a plan, with the configs that change after it, and the number of reassignments that it waits for. */
    void plan(MovePreview preview, long rate) {
        var plan = preview.plan();
        var cordoned = preview.cordoned();
        int underWay = preview.underWay();
        var brokers = new Table("broker", "replicas", "replicasAfter", "leaders", "leadersAfter", "size", "sizeAfter");
        Map<Integer, ReassignmentPlan.Load> afterwards = new HashMap<>();
        plan.after().forEach(load -> afterwards.put(load.broker(), load));
        for (var before : plan.before()) {
            var after = afterwards.getOrDefault(before.broker(), new ReassignmentPlan.Load(before.broker(), 0, 0, 0));
            brokers.row(
                    before.broker(),
                    before.replicas(),
                    after.replicas(),
                    before.leaders(),
                    after.leaders(),
                    new Size(before.bytes()),
                    new Size(after.bytes()));
        }
        var moves = new Table("topic", "partition", "replicas", "replicasAfter", "toCopy", "reason");
        plan.moves().stream()
                .limit(json ? Long.MAX_VALUE : LISTED)
                .forEach(move -> moves.row(
                        move.topic(),
                        move.index(),
                        move.before(),
                        move.after(),
                        new Size(move.bytes()),
                        move.reason()));
        var configs = new Table("topic", "key", "value");
        preview.minimums().forEach((topic, value) -> configs.row(topic, MovePreview.MIN_IN_SYNC, value.toString()));
        if (json) {
            var event = event("plan");
            event.put("bytesToCopy", plan.bytesToCopy());
            event.put("rate", rate);
            event.put("underWay", underWay);
            event.put("brokers", brokers.maps());
            event.put("cordoned", cordoned);
            event.put("moves", moves.maps());
            event.put("configs", configs.maps());
            event.put("obstacles", obstacles(plan.obstacles()).maps());
            print(event);
            return;
        }
        List<String> lines = new ArrayList<>(brokers.lines());
        lines.add("");
        if (!cordoned.isEmpty()) {
            cordoned.forEach(id -> lines.add("Broker " + id + " is cordoned, so it gets no new replicas."));
            lines.add("");
        }
        if (!plan.isEmpty()) {
            lines.addAll(moves.lines());
            more(plan.moves().size(), lines);
            lines.add("");
        }
        preview.minimums()
                .forEach((topic, value) -> lines.add(
                        "Topic " + topic + " gets " + MovePreview.MIN_IN_SYNC + "=" + value + " at the end."));
        if (underWay > 0) {
            lines.add("Already under way, and finished first: " + count(underWay, "move") + ".");
        }
        lines.add(
                plan.isEmpty()
                        ? (underWay > 0 ? "No other move is needed." : "No replica is to be moved.")
                        : count(plan.moves().size(), "move") + ", " + new Size(plan.bytesToCopy()) + " to copy, at "
                                + new Size(rate) + "/s for each broker.");
        lines.forEach(this::line);
    }

    private static Table obstacles(List<ReassignmentPlan.Obstacle> obstacles) {
        var table = new Table("subject", "reason");
        obstacles.forEach(obstacle -> table.row(obstacle.subject(), obstacle.reason()));
        return table;
    }

    private static void more(int all, List<String> lines) {
        if (all > LISTED) {
            lines.add("... and " + (all - LISTED) + " more, which --json lists.");
        }
    }

    /** Ends the display of a plan that is not carried out. */
    void shown(ReassignmentPlan plan, boolean hasWork) {
        if (!json) {
            undone(plan.obstacles());
            if (hasWork) {
                line("Nothing was changed. Add --yes to do it.");
            }
        }
    }

    private void undone(List<ReassignmentPlan.Obstacle> obstacles) {
        List<String> lines = new ArrayList<>();
        obstacles.stream()
                .limit(LISTED)
                .forEach(obstacle -> lines.add("Not possible for " + obstacle.subject() + ": " + obstacle.reason()));
        more(obstacles.size(), lines);
        lines.forEach(this::line);
    }

    void progress(ProgressEstimator.Estimate state, long rate) {
        if (streams.progress() && !json) {
            int filled = (int) (state.fraction() * BAR_WIDTH);
            bar.show("[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] " + text(state));
        } else if (clock.nowMs() >= nextLineMs) {
            nextLineMs = clock.nowMs() + LINE_MS;
            var event = event("progress");
            event.put("movesDone", state.movesDone());
            event.put("moves", state.moves());
            event.put("bytesDone", state.bytesDone());
            event.put("bytes", state.bytes());
            event.put("secondsLeft", state.secondsLeft());
            event.put("rate", rate > 0 ? Long.valueOf(rate) : null);
            say(event, text(state));
        }
    }

    static String text(ProgressEstimator.Estimate state) {
        return (int) (state.fraction() * 100) + "%" + (state.bytes() > 0 ? " of " + new Size(state.bytes()) : "") + ", "
                + state.movesDone() + " of "
                + count(state.moves(), "move")
                + (state.secondsLeft() == null ? "" : ", " + time(state.secondsLeft()) + " left");
    }

    /** What a command has done. */
    static String summary(int moves, long bytes, int elected) {
        var copied = bytes > 0 ? " and copied " + new Size(bytes) : "";
        return (moves == 0 ? "No move was made." : "Made " + count(moves, "move") + copied + ".")
                + (elected == 0 ? "" : " Elected " + count(elected, "preferred leader") + ".");
    }

    private static String time(long seconds) {
        long minutes = (seconds + 59) / 60;
        return seconds < 100
                ? seconds + " s"
                : minutes < 100 ? minutes + " min" : (minutes / 60) + " h " + (minutes % 60) + " min";
    }

    void notice(String sentence) {
        tell("notice", sentence);
    }

    void step(String sentence) {
        tell("step", sentence);
    }

    private void tell(String name, String sentence) {
        var event = event(name);
        event.put("message", sentence);
        say(event, sentence);
    }

    void end(MoveCommand.Outcome outcome, String sentence, List<ReassignmentPlan.Obstacle> obstacles) {
        var event = event("end");
        event.put("outcome", outcome.name().toLowerCase(Locale.ROOT));
        event.put("message", sentence);
        event.put("obstacles", obstacles(obstacles).maps());
        if (!json) {
            undone(obstacles);
        }
        say(event, sentence);
    }

    /** Removes the bar, so that an error gets a line of its own. */
    void clear() {
        bar.end();
    }

    static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private static Map<String, Object> event(String name) {
        Map<String, Object> event = new LinkedHashMap<>();
        event.put("event", name);
        return event;
    }

    private void say(Map<String, Object> event, String sentence) {
        if (json) {
            print(event);
        } else {
            line(Table.visible(sentence));
        }
    }

    private void print(Map<String, Object> event) {
        var text = new StringBuilder();
        Json.write(event, text);
        line(text.toString());
    }

    private void line(String text) {
        bar.end();
        streams.out().println(text);
        streams.out().flush();
    }
}
