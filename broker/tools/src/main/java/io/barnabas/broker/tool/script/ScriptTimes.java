package io.barnabas.broker.tool.script;

import java.time.Clock;
import java.time.ZoneId;
import java.time.ZoneOffset;

import io.barnabas.broker.tool.terminal.TimeParser;

/** Reads the times in the options of scripts, where Kafka's rule applies that a time without a zone is in UTC. */
final class ScriptTimes {
    private ScriptTimes() {}

    static long parse(String text) {
        var system = Clock.system(ZoneId.systemDefault());
        return parse(text, Clock.fixed(system.instant(), system.getZone()));
    }

    /** Returns milliseconds since 1970, or throws an IllegalArgumentException with the cause. */
    static long parse(String text, Clock stopped) {
        var times = new TimeParser(stopped);
        long inUtc = times.parse(text, ZoneOffset.UTC);
        // Kafka's scripts demand the T. Other forms come from places that show local time, such as our page.
        if (!text.matches(".*\\dT\\d.*") && times.parse(text) != inUtc) {
            throw new IllegalArgumentException("\"" + text + "\" can be in UTC, as Kafka's scripts assume, or in "
                    + stopped.getZone() + ". Write UTC or " + stopped.getZone() + " behind it.");
        }
        return inUtc;
    }
}
