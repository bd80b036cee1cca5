package io.barnabas.broker.tool.command;

import io.barnabas.broker.client.HurriedClock;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.broker.tool.mirror.copy.MirrorStartCommand;
import io.barnabas.broker.tool.mirror.copy.StartOptions;
import io.barnabas.harness.FreePorts;
import io.barnabas.protocol.ApiException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The beginning and the end of a mirror. Each test leaves none behind. */
@Tag("slow")
class MirrorCommandsIT extends OnMirrorPair {
    @AfterEach
    void giveUp() {
        target.run("mirror detach --yes");
        target.done("mirror finish --yes");
    }

    private void assertNoMirror() {
        assertEquals("{\"exists\":false}\n", target.done("mirror status --json"));
    }

    @Test
    void withoutYesAStartOnlyShowsItsPlan() {
        source.done("topic create plan --partitions 3 --config retention.ms=5000");
        var plan = target.done(pair.start("--topics plan --rate 5M"));
        assertTrue(plan.matches("(?s).*plan +3 +1 +\\S*retention.ms=5000.*5.0 MiB/s.*Add --yes.*"), plan);
        assertNoMirror();
        target.refuses("mirror sync", "no mirror");
    }

    @Test
    void refusesMistakesBeforeItChangesAnything() {
        source.done("topic create taken free --partitions 1");
        target.done("topic create taken");
        target.refuses("mirror start --yes", "--from is missing");
        target.refuses("mirror start --yes --from " + target.servers(), "the id of this cluster");
        target.refuses(pair.start("--yes --topics taken,free"), "exist here already: taken.");
        target.refuses(pair.start("--yes --topics fre"), "No topic");
        target.refuses(pair.start("--yes --topics="), "--topics");
        target.refuses(pair.start("--yes --topics free --replicas 2"), "too few");
        target.refuses(pair.start("--yes --topics free --replicas 0"), "at least 1");
        target.refuses(pair.start("--yes --topics free --rate fast"), "--rate needs");
        target.refuses(pair.start("--yes --topics free --from-offset free=1"), "TOPIC:PARTITION=OFFSET");
        target.refuses(pair.start("--yes --topics free --from-offset free:0=1"), "the source ends at 0");
        target.refuses(pair.start("--yes --topics free --from-offset free:1=0"), "does not have");
        target.refuses(pair.start("--yes --topics free --from-offset taken:0=0"), "does not begin to copy");
        target.refuses(pair.start("--yes --topics free --passwords " + folder.resolve("none")), "There is no file");
        target.refuses(
                "mirror start --yes --from 127.0.0.1:" + FreePorts.take(1).get(0), "At the source: ");
        assertNoMirror();
    }

    @Test
    void aRepeatedStartKeepsWhatItDoesNotName() {
        source.done("topic create again --partitions 1");
        source.write("again", 10);
        var start = pair.start("--yes --topics again.* --rate 1M --from-offset again:0=4");
        assertTrue(target.done(start).contains("The offsets 0 to 3 of again-0 are left out."));
        target.done(start);
        target.shows("mirror status --json", "\"rateBytes\":1048576.*\"records\":6,");
        source.done("topic create again2");
        target.done("mirror start --yes --rate 0");
        target.shows("mirror status --json", "\"topicPattern\":\"again.\\*\",\"rateBytes\":0.*again2");
        target.refuses("mirror start --yes --from-offset again:0=5", "mirror recopy");
        target.refuses("mirror sync --topics other", "No topic of the mirror");
    }

    /** Lets the brokers try a port at which nothing listens, while the command itself reaches the source. */
    private ApiException startWithWrongAddress(String topics) {
        var clock = new HurriedClock();
        try (var here = target.client();
                var there = source.client()) {
            var migration = new MirrorClusters(here.useClock(clock), servers -> there.useClock(clock), new NoOutput());
            var options =
                    StartOptions.of("127.0.0.1:" + FreePorts.take(1).get(0)).withTopics(TopicChoice.of(topics));
            return assertThrows(ApiException.class, () -> new MirrorStartCommand(migration).run(options, true));
        }
    }

    @Test
    void aStartThatTheBrokersCannotFollowChangesNothing() {
        source.done("topic create far");
        var refusal = startWithWrongAddress("far");
        assertTrue(refusal.getMessage().startsWith("Broker 1 does not reach the source"), refusal::getMessage);
        assertNoMirror();

        pair.mirror("near", 1);
        startWithWrongAddress("far");
        source.write("near", 1);
        var status = target.shows("mirror status --json", "\"records\":2,").out();
        assertTrue(status.contains(source.servers() + "\",\"topicPattern\":\"near\""), status);
    }

    @Test
    void aRecopyEndsARehearsalButNeverDeletesTheLastCopy() {
        pair.mirror("tried", 3);
        target.refuses("mirror finish --yes", "still mirrored: tried.");
        target.done("mirror detach --yes");
        target.write("tried", 2);
        assertTrue(target.done("mirror recopy tried").matches("(?s).*tried +detached +5\n.*Add --yes.*"));
        target.refuses("mirror recopy tired --yes", "tried");
        target.done("mirror recopy tried --yes");
        target.shows("mirror status", "tried +copying +1 +3 +0 .*caught up");

        source.done("topic delete tried");
        assertEquals(
                MirrorCall.NO,
                target.shows("mirror status", "tried has stopped").code());
        target.refuses("mirror recopy tried --yes", "all that is left");
        assertEquals("record\n".repeat(3), target.run("consume tried").out());
    }

    @Test
    void watchesGoOnUntilTheMirrorIsFinished() {
        pair.mirror("watched", 1);
        var status = new Running(target.servers(), "", "mirror status --watch");
        var sync = new Running(target.servers(), "", "mirror sync --watch --json");
        sync.awaitOutput("\"partitions\":0");
        source.done("topic grow watched 2");
        sync.awaitOutput("\"partitions\":1");
        status.awaitOutput("1 topic: 1 copying.");
        giveUp();
        assertEquals(0, status.answer().code());
        assertEquals(0, sync.answer().code());
        assertTrue(sync.answer().out().lines().allMatch(line -> line.matches("\\{.*}")), sync.answer()::toString);
    }
}
