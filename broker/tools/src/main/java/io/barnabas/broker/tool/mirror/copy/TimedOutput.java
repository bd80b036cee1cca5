package io.barnabas.broker.tool.mirror.copy;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.tool.mirror.CommandOutput;

/** Puts the time in front of each sentence, for a log that is read days later. */
record TimedOutput(CommandOutput plain, ClientClock clock) implements CommandOutput {
    @Override
    public void say(String sentence) {
        plain.say(timed(sentence));
    }

    @Override
    public void warn(String sentence) {
        plain.warn(timed(sentence));
    }

    @Override
    public void progress(String line) {
        plain.progress(line);
    }

    @Override
    public void result(Map<String, Object> json, List<String> lines) {
        plain.result(json, lines.stream().map(this::timed).toList());
    }

    private String timed(String sentence) {
        return Instant.ofEpochMilli(clock.nowMs()).truncatedTo(ChronoUnit.SECONDS) + " " + sentence;
    }
}
