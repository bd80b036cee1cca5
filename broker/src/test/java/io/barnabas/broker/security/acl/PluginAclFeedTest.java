package io.barnabas.broker.security.acl;

import java.nio.file.Path;
import java.util.Map;

import io.barnabas.broker.plugin.PluginLoader;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PluginAclFeedTest {
    @Test
    void anAclMayBeDeletedAndCreatedAgainBeforeThePluginCatchesUp(@TempDir Path folder) {
        var plugins = new PluginLoader(MoodySettings.of(folder), Map.of());
        var type = plugins.kafka("metadata.authorizer.StandardAuthorizer");
        var authorizer = type.constructor().call();
        var feed = new PluginAclFeed(plugins, authorizer, new ForeignAcls(plugins));
        var acl = new AclBinding(
                ResourceType.TOPIC.code(),
                "t",
                PatternType.LITERAL.code(),
                "User:alice",
                "*",
                AclOperation.READ.code(),
                AclPermissionType.ALLOW.code());
        feed.loaded();

        for (int i = 0; i < 2; i++) {
            feed.changed(MetadataImage.EMPTY.apply(acl.toRecord(Uuid.random())).acls());
            feed.catchUp();
            assertEquals(1, type.method("aclCount").call(authorizer));
        }
        feed.changed(MetadataImage.EMPTY.acls());
        feed.catchUp();
        assertEquals(0, type.method("aclCount").call(authorizer));
    }
}
