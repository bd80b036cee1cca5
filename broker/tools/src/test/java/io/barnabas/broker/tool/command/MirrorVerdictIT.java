package io.barnabas.broker.tool.command;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What {@code mirror verify} says about topics whose copy has ended. */
@Tag("slow")
class MirrorVerdictIT extends OnMirrorPair {
    private static final String EQUAL = "The copy is equal to the source, ";

    @Test
    void saysWhereTheComparisonEnds() {
        pair.mirror("copied", 1);
        pair.mirror("tried", 2);
        pair.mirror("moved", 3);
        assertVerifies("--full --topics copied", "Compared 1 offset ", EQUAL + "as far as it has come.");

        target.done("mirror detach --topics tried --yes");
        target.write("tried", 10);
        assertVerifies(
                "--full --topics tried",
                "Compared 2 offsets ",
                "Detached for a rehearsal: tried. Records after the detach, configs and groups were not compared.",
                EQUAL + "up to the detach.");
        assertVerifies("--topics tried", "rehearsal: tried.", "--full compares all records, up to the detach.");

        target.done("mirror cut-over --quiet-time 2 --writers-stopped --topics moved --yes");
        target.write("moved", 10);
        assertVerifies(
                "--full",
                "Compared 6 offsets ",
                "Moved here: moved. Records after the cut-over, configs and groups were not compared.",
                EQUAL + "up to the end of the copy in 1 topic, and up to the detach in 1 topic,"
                        + " and up to the cut-over in 1 topic.");

        target.done("mirror back --topics moved --yes");
        assertVerifies(
                "--full --topics moved",
                "Compared 3 offsets ",
                "Returned to the source, or on the way back: moved. Records after the cut-over,",
                EQUAL + "up to the cut-over.");
        assertVerifies("--json", "\"comparedUpToDetach\":[\"tried\"],\"comparedUpToCutOver\":[\"moved\"]");
    }

    private void assertVerifies(String options, String... parts) {
        var answer = target.run("mirror verify " + options);
        assertEquals(0, answer.code(), answer::toString);
        for (var part : parts) {
            assertTrue(answer.out().contains(part), () -> part + " is not in " + answer);
        }
    }
}
