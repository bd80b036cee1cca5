package io.barnabas.broker.tool.mirror.access;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.broker.client.access.AclWords;
import io.barnabas.broker.tool.mirror.AccessStatements;
import io.barnabas.broker.tool.mirror.FindingsVerdict;
import io.barnabas.broker.tool.mirror.MigrationFinding;
import io.barnabas.broker.tool.mirror.MigrationRisk;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.RiskAcceptance;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.mirror.MirrorTopicState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Which differences of permissions are findings, and what the operator can say about them. */
class PermissionCheckTest {
    private static final Set<String> PAYROLL = Set.of("pay-roll");

    private final AclClusterFake source = new AclClusterFake();
    private final AclClusterFake target = new AclClusterFake();

    private MirrorClusters command() {
        return target.mirroring(source);
    }

    private GuardedAclCopy sync(Set<String> incoming) {
        var copy = new GuardedAclCopy(command(), incoming);
        copy.apply(changes -> {});
        return copy;
    }

    private void state(Boolean allowsEveryone, Set<String> superUsers) {
        command()
                .stating(new AccessStatements(
                        Optional.ofNullable(allowsEveryone), Optional.ofNullable(superUsers), Optional.empty(), false))
                .rememberStatements();
    }

    private void assertOpen(List<MigrationFinding> findings, String... words) {
        var open = new FindingsVerdict(command(), findings).open();
        assertEquals(words.length == 0, open.isEmpty(), open::toString);
        Stream.of(words).forEach(part -> assertTrue(open.toString().contains(part), open::toString));
    }

    private void assertCutOverSays(String... words) {
        assertOpen(new PermissionCheck(command()).beforeCutOver(PAYROLL), words);
    }

    private List<String> aclsHere() {
        return target.acls.stream().map(AclWords::line).sorted().toList();
    }

    @Test
    void theSetUpOfTheGuideHasNoFindingAndNamesWhomItSkips() {
        source.configs.put("super.users", null);
        source.has(
                "allow mirror read,describe-configs topic:*",
                "allow mirror describe group:*",
                "allow mirror describe,describe-configs,alter cluster",
                "allow shop all topic:pay-* group:shop",
                "allow shop idempotent-write cluster");
        target.configs.put("super.users", "User:admin;User:CN=node-1");
        target.topics.add("quick-start");
        var check = new PermissionCheck(command());
        assertOpen(check.beforeCutOver(PAYROLL));
        assertTrue(check.remarks().toString().matches(".*User:CN=node-1; User:admin.*--source-super-users.*"));
        sync(PAYROLL);
        assertEquals(
                List.of(
                        "allow User:shop all group:shop",
                        "allow User:shop all topic:pay-*",
                        "allow User:shop idempotent-write cluster"),
                aclsHere());
    }

    @Test
    void aHiddenDefaultIsAskedForOnlyWhereItMatters() {
        source.configs.put(AuthorizerSettings.ALLOW_EVERYONE, null);
        assertOpen(sync(PAYROLL).findings());
        assertCutOverSays("--allow-everyone");
        source.has("allow ann all topic:* group:* transactional-id:* cluster");
        assertCutOverSays();
        source.acls.clear();
        state(true, null);
        assertCutOverSays("topic:pay-roll", "anybody may read", "lost-permissions");
        state(false, null);
        assertCutOverSays();
    }

    @Test
    void superUsersCountWhereTheyAreApplications() {
        source.configs.put("super.users", null);
        source.has("allow shop read topic:pay-roll");
        target.configs.put("super.users", "User:shop");
        assertCutOverSays("--source-super-users 'User:shop'");
        state(null, Set.of());
        assertCutOverSays("User:shop may write", "gained-permissions");
        state(null, Set.of("User:shop", "User:connect"));
        assertCutOverSays("User:connect may read", "lost-permissions");
        state(null, Set.of("User:shop"));
        assertCutOverSays();
    }

    @Test
    void aSourceThatDoesNotTellIsNotTakenForOpen() {
        target.has("allow ann read topic:pay-*");
        for (var error : List.of(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, ErrorCode.UNSUPPORTED_VERSION)) {
            source.ofListing = error;
            assertEquals(PAYROLL, sync(PAYROLL).heldTopics());
            assertOpen(sync(Set.of("closed")).findings());
            assertCutOverSays("neither copied nor compared");
        }
    }

    @Test
    void anUnknownAuthorizerHoldsBackTopicsAndGrants() {
        source.has("allow ann read topic:pay-*");
        source.configs.put("authorizer.class.name", "com.example.Roles");
        assertEquals(PAYROLL, sync(PAYROLL).heldTopics());
        assertEquals(List.of(), aclsHere());
        assertCutOverSays("com.example.Roles");
        source.configs.clear();
        assertCutOverSays("does not name its authorizer");
    }

    @Test
    void aDenyFollowsItsAllowButAWriteBlockDoesNot() {
        target.copies.put("pay-roll", MirrorTopicState.MOVED);
        target.has("allow shop write topic:pay-roll");
        source.has("allow ann read topic:pay-*", "deny ann all topic:pay-roll", "deny * write topic:pay-roll");
        assertOpen(sync(Set.of()).findings());
        assertEquals(
                List.of(
                        "allow User:ann read topic:pay-*",
                        "allow User:shop write topic:pay-roll",
                        "deny User:ann all topic:pay-roll"),
                aclsHere());
    }

    @Test
    void anAllowWaitsIfItsDenyLeavesAGainOnAMovedTopic() {
        target.copies.put("pay-roll", MirrorTopicState.MOVED);
        // READ implies DESCRIBE, which this DENY does not take back.
        source.has("allow ann read topic:pay-*", "deny ann read topic:pay-roll");
        assertOpen(sync(Set.of()).findings(), "conflicts:user:ann");
        assertEquals(List.of("deny User:ann read topic:pay-roll"), aclsHere());
    }

    @Test
    void onlyTheAclThatOpensAnOwnTopicIsHeldBack() {
        target.topics.add("private");
        source.has("allow ann read topic:*", "allow bob read topic:pay-*");
        assertOpen(sync(PAYROLL).findings(), "topic:private: User:ann may read,describe.");
        assertEquals(List.of("allow User:bob read topic:pay-*"), aclsHere());
    }

    @Test
    void anOpenClusterGetsNoFirstAcl() {
        source.configs.put(AuthorizerSettings.ALLOW_EVERYONE, "true");
        target.configs.put(AuthorizerSettings.ALLOW_EVERYONE, "true");
        source.has("allow ann alter cluster");
        assertEquals(List.copyOf(source.acls), sync(PAYROLL).leftOut());
        assertCutOverSays("on cluster: anybody may create,alter", "acl allow USER all cluster");
        target.has("allow admin all cluster");
        assertCutOverSays();
    }

    @Test
    void ownAclsCountOnlyOnTheGroupsOfTheSource() {
        target.has("allow ann read group:app-*");
        assertCutOverSays();
        source.groups.add("app-1");
        assertCutOverSays("group:app-1: User:ann may read");
    }

    @Test
    void anAcceptedGainCoversNoOtherAndIsUndoneOnTheWayBack() {
        target.has("allow ann read topic:pay-roll");
        var accepting = command().accepting(Set.of(RiskAcceptance.of(MigrationRisk.GAINED_PERMISSIONS)));
        new FindingsVerdict(accepting, new PermissionCheck(accepting).beforeCutOver(PAYROLL)).remember();
        assertCutOverSays();
        assertOpen(new PermissionCheck(command()).beforeBack(PAYROLL));
        target.has("allow bob write topic:pay-roll");
        assertCutOverSays("User:bob may write", "gained-permissions");
        assertOpen(new PermissionCheck(command()).beforeBack(PAYROLL), "User:bob may write", "lost-permissions");
    }

    @Test
    void aDifferenceIsAcceptedByAllItsUsersOrByItsTopic() {
        target.has("allow ann read topic:pay-roll", "allow bob read topic:pay-roll");
        accept("user:ann", "topic:other");
        assertCutOverSays("--accept gained-permissions:user:ann --accept gained-permissions:user:bob");
        accept("user:ann", "user:bob");
        assertCutOverSays();
        target.has("allow * write topic:pay-roll");
        assertCutOverSays("--accept gained-permissions:topic:pay-roll");
        accept("topic:pay-roll");
        assertCutOverSays();
    }

    private void accept(String... names) {
        var accepting = command()
                .accepting(Stream.of(names)
                        .flatMap(name -> RiskAcceptance.parse("gained-permissions:" + name).stream())
                        .toList());
        new FindingsVerdict(accepting, new PermissionCheck(accepting).beforeCutOver(PAYROLL)).remember();
    }

    @Test
    void hiddenTopicsCountIfTheChoiceMayMatchThem() {
        source.topics.addAll(PAYROLL);
        source.has("allow mirror read topic:pay-*", "allow ann read topic:secret");
        source.hidesTopic = topic -> !topic.startsWith("pay-");
        assertCutOverSays("topic:*, topic:secret.", "uncopied-topics");
        assertOpen(new PermissionCheck(command()).beforeStart(command().source(), TopicChoice.of("pay-.*"), PAYROLL));
    }

    /** A try of each principal on each topic would take many minutes. */
    @Test
    @Timeout(60)
    @Tag("slow")
    void findsOneDifferenceAmongTenThousandAclsAndTopics() {
        for (int i = 0; i < 10_000; i++) {
            source.topics.add("t" + i);
            source.has("allow u" + i + " read topic:" + (i % 10 == 0 ? "*" : "t" + i));
        }
        target.has("deny u77 read topic:t7*");
        var findings = new PermissionCheck(command()).beforeCutOver(source.topics);
        assertEquals(1, findings.size());
        assertOpen(findings, "topic:t77: User:u77 may read.");
        sync(source.topics);
        source.topics.forEach(topic -> target.copies.put(topic, MirrorTopicState.COPYING));
        assertEquals(findings, new PermissionCheck(command()).now(source.topics));
    }

    @Test
    void anAuthorizerPluginHereHoldsBackTopicsAndGrants() {
        source.has("allow ann read topic:pay-*");
        target.configs.put("authorizer.class.name", "com.example.Roles");
        target.configs.put(AuthorizerSettings.ALLOW_EVERYONE, "false");
        assertEquals(PAYROLL, sync(PAYROLL).heldTopics());
        assertEquals(List.of(), aclsHere());
        assertCutOverSays("This cluster's authorizer com.example.Roles");
    }
}
