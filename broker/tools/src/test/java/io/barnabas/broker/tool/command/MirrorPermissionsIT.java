package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Set;

import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.access.PermissionCheck;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The commands that copy refuse what would open a topic, or leave one behind. */
@Tag("slow")
class MirrorPermissionsIT extends OnMirrorPair {
    MirrorPermissionsIT() {
        super(WITH_ACLS, WITH_ACLS);
    }

    private static void create(MirrorPair.End end, String topic) {
        end.done("topic create " + topic);
        end.shows("topic list", topic);
    }

    @Test
    void aStartNamesAllObstaclesAndASyncHoldsBackOnlyWhatWouldBeOpened() {
        List.of("pay-roll", "orders", "clash").forEach(topic -> create(source, topic));
        create(target, "clash");
        target.done("acl allow ann read topic:pay-*");
        target.shows("acl list", "ann");
        for (var words :
                List.of("exist here already: clash", "too few for --replicas", "orders", "User:ann may read")) {
            target.refuses(pair.start("--yes --replicas 2 --topics pay-.*,ordres,clash"), words);
        }
        target.refuses(pair.start("--yes --without-acls --topics pay-.*"), "--accept gained-permissions");
        var started = target.done(pair.start("--yes --topics pay-.*,orders.* --accept gained-permissions"));
        assertTrue(started.contains("auto.create.topics.enable") && started.contains("User:ANONYMOUS"), started);
        target.done("mirror recopy pay-roll --yes");

        create(source, "pay-slips");
        create(source, "orders-eu");
        target.refuses("mirror sync", "wait for their ACLs: pay-slips.");
        assertFalse(target.shows("topic list", "orders-eu").out().contains("pay-slips"));
        target.done("mirror sync --accept gained-permissions");

        aRecopyBringsTheAclsUpToDateFirst();
        source.done("user add shop --generate");
        source.shows("user list", "shop");
        try (var here = target.client();
                var there = source.client()) {
            var findings = new PermissionCheck(new MirrorClusters(here, servers -> there, new NoOutput()))
                    .now(Set.of("orders"));
            assertEquals(
                    List.of("SCRAM user shop"),
                    findings.stream().map(MigrationFinding::subject).toList());
        }
    }

    private void aRecopyBringsTheAclsUpToDateFirst() {
        target.done("mirror detach --topics orders --yes");
        target.done("acl allow tester read topic:orders");
        target.shows("acl list", "tester");
        target.refuses("mirror recopy orders --yes", "User:tester may read");
        source.done("acl deny tester all topic:orders");
        source.shows("acl list", "tester");
        target.done("mirror recopy orders --yes");
        target.shows("acl list tester", "deny");
    }
}
