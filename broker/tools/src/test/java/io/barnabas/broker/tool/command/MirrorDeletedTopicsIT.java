package io.barnabas.broker.tool.command;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Topics that are deleted here after they have left the source, as by a reset of Kafka Streams. */
@Tag("slow")
class MirrorDeletedTopicsIT extends OnMirrorPair {
    MirrorDeletedTopicsIT() {
        super(WITH_ACLS, WITH_ACLS);
    }

    private void delete(String topic) {
        target.done("topic delete " + topic);
        target.shows("mirror status", "0 topics");
    }

    @Test
    void onlyARecopyBringsThemBack() {
        pair.mirror("store", 2);
        for (var command : new String[] {"detach", "cut-over --quiet-time 2 --fence acl --producers-restarted"}) {
            target.done("mirror " + command + " --yes");
            delete("store");
            var group = "after-" + command.replaceAll(" .*", "");
            source.done("acl allow alice read group:" + group);
            source.shows("acl list", group);
            assertTrue(target.done("mirror sync").contains("changed nothing"));
            target.refuses("mirror verify", "no topics yet");
            target.done("mirror start --yes");
            assertFalse(target.done("topic list").contains("store"));
            assertFalse(target.done("acl list").contains(group));

            target.done("topic create store");
            target.shows("topic list", "store");
            target.done("mirror sync");
            target.refuses("mirror recopy store --yes", "exist here already");
            target.done("topic delete store");

            target.shows("mirror recopy store --yes", "copy these topics anew");
            target.shows("mirror status --json", "\"records\":2,");
        }
        // The fence is still at the source, so it must still be known here.
        target.shows("mirror status", "store is write-blocked at the source");
    }
}
