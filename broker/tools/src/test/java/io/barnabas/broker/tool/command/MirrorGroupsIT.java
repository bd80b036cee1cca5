package io.barnabas.broker.tool.command;

import io.barnabas.broker.tool.command.MirrorPair.End;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Groups that read the copy under a name that they also have at the source. */
@Tag("slow")
class MirrorGroupsIT extends OnMirrorPair {
    private static final String CUT_OVER =
            "mirror cut-over --quiet-time 2 --writers-stopped --producers-restarted --topics ";

    /** Each test has a group and a topic of one name. */
    private static void commit(End end, String name, long offset) throws Exception {
        end.commit(name, name, new OffsetAndMetadata(offset));
    }

    private long offsetHere(String name) throws Exception {
        return target.committed(name, name).offset();
    }

    private void syncAt(String name, long offset) throws Exception {
        commit(source, name, offset);
        target.done("mirror sync");
        assertEquals(offset, offsetHere(name));
    }

    @Test
    void aGroupThatHasMovedEarlyKeepsItsProgressIfTheOperatorSaysSo() throws Exception {
        pair.mirror("early", 9);
        syncAt("early", 3);
        commit(target, "early", 7);
        var said = target.done("mirror sync");
        assertEquals(7, offsetHere("early"));
        assertTrue(said.contains("The group early has read further here"), said);

        target.refuses(CUT_OVER + "early", "--keep-offsets");
        target.refuses(CUT_OVER + "early --yes --keep-offsets other", "early-0 is at 7 here, and at 3");
        said = target.done(CUT_OVER + "early --yes --keep-offsets early");
        assertTrue(said.contains("The group early keeps"), said);
        assertEquals(7, offsetHere("early"));
    }

    @Test
    void aTrialUnderTheNameOfProductionMakesItSkipNothing() throws Exception {
        pair.mirror("trial", 9);
        commit(target, "trial", 9);
        commit(source, "trial", 3);
        target.refuses(CUT_OVER + "trial --yes", "The group trial has read further here");
        target.done("group delete trial");
        target.done(CUT_OVER + "trial --yes");
        assertEquals(3, offsetHere("trial"));
    }

    @Test
    void offsetsFollowAgainOnceTheSourceHasPassedATrialAndThenAlsoBackwards() throws Exception {
        pair.mirror("passed", 9);
        syncAt("passed", 3);
        commit(target, "passed", 5);
        syncAt("passed", 6);
        target.done("mirror sync --topics passed");
        pair.mirror("unrelated", 1);
        commit(source, "unrelated", 1);
        target.done("mirror sync --topics unrelated");
        syncAt("passed", 2);
        commit(source, "passed", 1);
        target.done(CUT_OVER + "passed --yes");
        assertEquals(1, offsetHere("passed"));
    }

    @Test
    void progressOutlivesTheGroupAtTheSource() throws Exception {
        pair.mirror("expired", 9);
        syncAt("expired", 3);
        commit(target, "expired", 7);
        source.done("group delete expired");
        target.refuses(CUT_OVER + "expired --yes", "expired-0 is at 7 here, and has no offset");
        target.done(CUT_OVER + "expired --yes --keep-offsets expired");
        assertEquals(7, offsetHere("expired"));
    }

    @Test
    void statusAndAForcedCutOverSayThatOffsetsWereHeldBack() throws Exception {
        pair.mirror("hasty", 1);
        commit(source, "hasty", 2);
        target.done("mirror sync");
        var words = "held back the offsets of 1 group";
        assertTrue(target.done("mirror status").contains(words));
        assertTrue(target.done("mirror cut-over --force --producers-restarted --topics hasty")
                .contains(words));
        syncAt("hasty", 1);
        assertFalse(target.done("mirror status").contains("held back"));
    }
}
