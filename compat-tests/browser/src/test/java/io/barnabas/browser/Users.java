package io.barnabas.browser;

import java.util.List;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Adds users to a secured cluster. */
final class Users {
    static final String PASSWORD = "secret";

    private Users() {}

    /** The user may describe the topics and groups of this name, and nothing else. */
    static void addDescriber(Admin admin, String user, String name) throws Exception {
        var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, scram, PASSWORD)))
                .all()
                .get();
        var entry = new AccessControlEntry("User:" + user, "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
        admin.createAcls(List.of(
                        new AclBinding(new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL), entry),
                        new AclBinding(new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL), entry)))
                .all()
                .get();
    }
}
