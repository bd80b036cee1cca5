package io.barnabas.broker.tool.command;

import java.util.List;
import java.util.Map;

import io.barnabas.broker.client.ConfigAdmin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** What a user of the source can do to the other users of a migration. */
@Tag("slow")
class MirrorOtherUsersIT extends OnMirrorPair {
    MirrorOtherUsersIT() {
        super(WITH_ACLS, WITH_ACLS);
    }

    @Test
    void theNameOfOneOfOurGroupsBringsNeitherItsConfigsNorItsPermissions() throws Exception {
        pair.mirror("open", 1);
        target.done("topic create secret --partitions 1");
        target.write("secret", 1);
        target.commit("app-pay", "secret", new OffsetAndMetadata(1));
        try (var there = source.client();
                var here = target.client()) {
            there.configs().alter(ConfigAdmin.Type.GROUP, "app-pay", Map.of("share.auto.offset.reset", "earliest"));
            target.shows("mirror sync", "app-pay reads topics here that are no copies");
            assertEquals(List.of(), here.configs().configured(ConfigAdmin.Type.GROUP));
        }
        source.commit("app-pay", "open", new OffsetAndMetadata(1));
        source.done("acl allow eve read group:app-*");
        target.refuses("mirror sync", "group:app-pay");
        source.done("acl remove eve read group:app-*");
    }

    @Test
    void aLateFetchNamesRevokedWritersAndCanLeaveOneGroupOut() throws Exception {
        source.done("acl allow eve write topic:orders");
        pair.mirror("orders", 1);
        target.done("mirror cut-over --writers-stopped --producers-restarted --quiet-time 1 --yes --topics orders");
        target.done("acl remove eve write topic:orders");
        source.write("orders", "late\n");
        source.commit("stubborn", "orders", new OffsetAndMetadata(1));
        var member = target.join("stubborn", "classic", "orders");
        try (member) {
            target.refuses("mirror fetch-late --yes --accept late-commits", "User:eve may write");
            target.done("mirror fetch-late --yes --accept late-commits,gained-permissions");
        }
        assertEquals("record\nlate\n", target.read("orders"));
    }
}
