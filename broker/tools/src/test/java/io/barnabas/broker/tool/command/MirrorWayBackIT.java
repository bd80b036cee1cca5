package io.barnabas.broker.tool.command;

import java.util.regex.Pattern;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What {@code mirror back} finds before it closes anything, and the clean-up after it. */
@Tag("slow")
class MirrorWayBackIT extends OnMirrorPair {
    @Test
    void allObstaclesComeAtOnceAndTheirRemediesWork() {
        target.done("topic create older --partitions 1");
        target.write("older", 1);
        pair.mirror("app.strict", 1);
        pair.mirror("app-small", 1);
        target.done("mirror cut-over --force --producers-restarted --yes");
        target.write("app.strict", 5);
        target.write("app-small", "x".repeat(3_000) + "\n");
        target.done("topic create born-here --partitions 1");
        target.write("born-here", 3);
        source.done("config set topic app.strict message.timestamp.before.max.ms=1 cleanup.policy=compact");
        source.done("config set topic app-small max.message.bytes=1000 compression.type=uncompressed");
        var plan = target.shows("mirror back", "max.message.bytes=1000");
        assertEquals(1, plan.code());
        assertTrue(
                plan.err().contains("born-here was created here, and would stay behind with 3 records"),
                plan::toString);
        assertFalse(plan.err().contains("older"), plan::toString);
        target.refuses("mirror back --yes", "The source is unchanged");
        target.write("app.strict", 1);

        var remedies = Pattern.compile("\"barnabas (config set [^\"]+)")
                .matcher(plan.err())
                .results()
                .toList();
        assertEquals(3, remedies.size(), plan::toString);
        remedies.forEach(remedy -> source.done(remedy.group(1)));
        target.shows("mirror back --accept uncopied-topics", "7 new records");
        target.refuses("mirror back --yes", "--accept uncopied-topics");
        target.refuses("mirror recopy app.* --yes", "has moved");
        target.done("mirror back --yes --accept uncopied-topics");
        assertEquals(target.read("app.strict"), source.read("app.strict"));
        assertEquals(target.read("app-small"), source.read("app-small"));
        assertTrue(target.done("mirror recopy app.* --yes").matches("(?s).*app-small.*app.strict.*"));
    }

    @Test
    void aPatternDeletesOnlyAfterAConfirmation() {
        source.done("topic create logs-a logs-b logs");
        source.refuses("topic delete logs-.*", "needs --yes");
        source.refuses("topic delete logs.a --yes", "logs.a");
        source.refuses("topic delete logs-.* lgos-.* --yes", "No topic matches");
        source.refuses("topic delete * --yes", "neither a topic");
        source.refuses("topic delete __.* --yes", "No topic matches");
        assertEquals("Deleted topic logs-a.\nDeleted topic logs-b.\n", source.done("topic delete logs-.* --yes"));
        assertEquals("", source.done("topic delete none-.* --if-exists"));
    }
}
