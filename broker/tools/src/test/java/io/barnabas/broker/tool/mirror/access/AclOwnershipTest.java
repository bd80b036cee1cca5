package io.barnabas.broker.tool.mirror.access;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.barnabas.broker.tool.mirror.FindingsVerdict;
import io.barnabas.broker.tool.mirror.RiskAcceptance;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.mirror.DeletedTopicNotes;
import io.barnabas.protocol.mirror.MirrorTopicState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The application "shop" moves with its topic, while "ship" and the topic "logs" stay at the source. */
@Tag("slow")
class AclOwnershipTest {
    private static final Set<String> LOGS = Set.of("logs");

    private final AclClusterFake source = new AclClusterFake();
    private final AclClusterFake target = new AclClusterFake();

    @BeforeEach
    void copyBothApplications() {
        source.groups.add("ship");
        source.has(
                "allow shop all topic:shop-* group:shop transactional-id:shop-*",
                "allow shop idempotent-write cluster",
                "allow shop create topic:scratch-*",
                "deny shop delete topic:shop-*",
                "allow audit read topic:shop-*",
                "allow ship all topic:logs group:ship transactional-id:ship");
        target.copies.put("shop-orders", MirrorTopicState.COPYING);
        target.copies.put("logs", MirrorTopicState.COPYING);
        assertEquals(List.of(), sync());
        assertEquals(source.acls, target.acls);
    }

    private void moveShop() {
        target.copies.put("shop-orders", MirrorTopicState.MOVED);
    }

    private List<String> sync(String... accepted) {
        var command = target.mirroring(source)
                .accepting(Stream.of(accepted)
                        .flatMap(word -> RiskAcceptance.parse(word).stream())
                        .toList());
        var copy = new GuardedAclCopy(command, Set.of());
        var verdict = new FindingsVerdict(command, copy.findings());
        verdict.remember();
        copy.apply(changes -> {});
        return verdict.open();
    }

    private List<String> cutOverOfLogs() {
        var command = target.mirroring(source);
        return new FindingsVerdict(command, new PermissionCheck(command).beforeCutOver(LOGS)).open();
    }

    private static void assertOne(List<String> sentences, String words) {
        assertEquals(1, sentences.size(), sentences::toString);
        assertTrue(sentences.get(0).contains(words), sentences::toString);
    }

    /** No acceptance changes the ACLs here, and only that of the conflict lets the next stage go on. */
    private void assertConflict(String words) {
        var before = Set.copyOf(target.acls);
        assertOne(cutOverOfLogs(), words);
        assertOne(sync("lost-permissions", "gained-permissions"), words);
        assertEquals(List.of(), sync("conflicts"));
        assertEquals(List.of(), sync());
        assertEquals(List.of(), cutOverOfLogs());
        assertEquals(before, target.acls);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "allow shop all topic:shop-*",
                "allow shop all group:shop",
                "allow shop all transactional-id:shop-*",
                "allow shop idempotent-write cluster",
                "allow shop create topic:scratch-*",
                "deny shop delete topic:shop-*"
            })
    void aCleanUpAtTheSourceDoesNotReachAMovedApplication(String acl) {
        moveShop();
        source.loses(acl);
        assertConflict("The source has removed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deny * write topic:shop-*",
                "deny audit read topic:shop-orders",
                "deny shop write topic:shop-orders",
                "deny shop all group:*",
                "deny * write transactional-id:shop-1",
                "allow eve read topic:sh*",
                "allow eve write transactional-id:sh*",
                "allow eve write transactional-id:running"
            })
    void aNewAclAtTheSourceDoesNotReachAMovedApplication(String acl) {
        moveShop();
        target.transactionalIds.add("running");
        source.has(acl);
        assertConflict("The source has added");
    }

    @Test
    void aRemovedAllowOnOneMovedTopicIsAConflict() {
        var acl = "allow eve read topic:shop-orders";
        source.has(acl);
        sync();
        moveShop();
        source.loses(acl);
        assertConflict("The source has removed");
    }

    @Test
    void whatRevokesNothingOnAMovedTopicIsNoConflict() {
        source.has("allow mirror read topic:shop-orders", "deny audit read topic:shop-orders");
        sync();
        moveShop();
        source.loses("allow mirror read topic:shop-orders");
        source.has("allow eve read topic:shop-orders", "deny bob all topic:shop-orders");
        target.has("allow ann read topic:shop-orders");
        target.loses("deny audit read topic:shop-orders");
        var before = Set.copyOf(target.acls);
        assertEquals(List.of(), sync());
        assertEquals(before, target.acls);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deny * write topic:logs",
                "deny ship write topic:lo*",
                "deny * write transactional-id:ship",
                "deny * read group:ship"
            })
    void anAcceptedLockOutHoldsUpTheWayBack(String acl) {
        source.has(acl);
        var cutOver = target.mirroring(source).accepting(RiskAcceptance.parse("conflicts,gained-permissions"));
        new FindingsVerdict(cutOver, new PermissionCheck(cutOver).beforeCutOver(LOGS)).remember();
        assertEquals(List.of(), cutOverOfLogs());
        assertNoWayBackWith(acl);
    }

    @Test
    void aWriteBlockHoldsUpTheWayBackFromAClusterWithoutAcls() {
        target.ofListing = ErrorCode.SECURITY_DISABLED;
        source.has("deny * write topic:lo*");
        assertNoWayBackWith("deny * write topic:lo*");
    }

    private void assertNoWayBackWith(String acl) {
        target.copies.put("logs", MirrorTopicState.MOVED);
        assertOne(wayBackOfLogs(), "Only this cluster allows this");
        source.loses(acl);
        assertEquals(List.of(), wayBackOfLogs());
    }

    private List<String> wayBackOfLogs() {
        var command = target.mirroring(source);
        return new FindingsVerdict(command, new PermissionCheck(command).beforeBack(LOGS)).open();
    }

    @Test
    void theOtherApplicationFollowsDespiteAConflict() {
        moveShop();
        source.loses("allow shop all group:shop", "allow ship all group:ship transactional-id:ship");
        source.has("allow ship read group:ship-2");
        assertOne(sync(), "conflicts:user:shop");
        target.loses("allow shop all group:shop");
        assertEquals(source.acls, target.acls);
        assertEquals(List.of(), sync());
    }

    @Test
    void aRunningSyncLearnsWhatAnotherHasAccepted() {
        target.loses("allow audit read topic:shop-*");
        var watch = target.mirroring(source);
        var verdict = new FindingsVerdict(watch, new GuardedAclCopy(watch, Set.of()).findings());
        assertFalse(verdict.isClearByNow());
        sync("conflicts:user:audit");
        assertTrue(verdict.isClearByNow());
    }

    @Test
    void anAcceptanceDoesNotCoverALaterRevocation() {
        moveShop();
        var acl = "allow audit read topic:shop-*";
        source.loses(acl);
        assertConflict("The source has removed");
        source.has(acl);
        assertEquals(List.of(), sync());
        source.loses(acl);
        assertConflict("The source has removed");
    }

    @Test
    void anAcceptanceDoesNotCoverALaterDeny() {
        var acl = "deny ship all group:ship";
        source.has(acl);
        assertConflict("The source has added");
        source.loses(acl);
        assertEquals(List.of(), sync());
        source.has(acl);
        assertConflict("The source has added");
    }

    @Test
    void aMovedTopicKeepsItsUsersThoughTheCommandMayNotDescribeIt() {
        moveShop();
        target.hidesTopic = "shop-orders"::equals;
        var command = target.mirroring(source);
        var inUse = new UsersInUse(new AccessSnapshot(command, command.source(), false));
        assertTrue(inUse.contains("shop"));
        assertFalse(inUse.contains("ship"));
    }

    @Test
    void anApplicationThatHasReturnedFollowsAgain() {
        target.copies.put("shop-orders", MirrorTopicState.CLOSED);
        source.loses("allow shop all group:shop");
        assertConflict("group:shop");
        target.copies.put("shop-orders", MirrorTopicState.RETURNED);
        sync();
        assertEquals(source.acls, target.acls);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRevocationHereStaysUntilTheSourceGrantsAnew(boolean wasCopiedByAnEarlierRelease) {
        if (wasCopiedByAnEarlierRelease) {
            assertTrue(target.notes.keySet().removeIf(key -> key.contains("shared-acls")));
        }
        var acl = "allow audit read topic:shop-*";
        target.loses(acl);
        assertConflict("was removed here");
        source.loses(acl);
        sync();
        source.has(acl);
        sync();
        assertEquals(source.acls, target.acls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"topic:logs", "group:ship"})
    void anAcceptedConflictHidesNoLossOfTheNextStage(String resource) {
        moveShop();
        target.loses("allow ship all " + resource);
        sync("conflicts");
        assertOne(cutOverOfLogs(), "Only the source allows this on " + resource);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"deny eve read group:idle", "allow * read group:idle", "allow eve all transactional-id:idle"})
    void anAcceptedConflictDoesNotHideThatItsResourceIsOpenHere(String acl) {
        Stream.of(source, target).forEach(cluster -> cluster.configs.put(AuthorizerSettings.ALLOW_EVERYONE, "true"));
        source.has(acl);
        assertEquals(List.of(), sync());
        target.loses(acl);
        assertEquals(List.of(), sync("conflicts"));
        assertOne(cutOverOfLogs(), "anybody may");
    }

    @ParameterizedTest
    @ValueSource(strings = {"group:idle", "transactional-id:idle"})
    void aMovedTopicThatEverybodyMayUseDoesNotHideALoss(String resource) {
        Stream.of(source, target).forEach(cluster -> cluster.configs.put(AuthorizerSettings.ALLOW_EVERYONE, "true"));
        target.copies.put("open", MirrorTopicState.MOVED);
        source.has("allow eve all " + resource);
        target.has("allow eve all " + resource, "deny eve all " + resource);
        assertOne(cutOverOfLogs(), "Only the source allows this on " + resource);
    }

    private void killASyncAfterTheAclOfAnn() {
        source.has("allow ann read topic:logs", "allow bob read topic:logs");
        target.afterEachAcl = () -> {
            throw new IllegalStateException("killed");
        };
        assertThrows(IllegalStateException.class, this::sync);
        target.afterEachAcl = () -> {};
    }

    @Test
    void aRevocationAfterAKilledSyncStays() {
        killASyncAfterTheAclOfAnn();
        target.loses("allow ann read topic:logs");
        var before = Set.copyOf(target.acls);
        assertEquals(2, sync().size());
        assertOne(sync("conflicts:user:ann"), "--accept repeated-copies");
        assertEquals(before, target.acls);
        assertEquals(List.of(), sync("repeated-copies"));
        source.loses("allow ann read topic:logs");
        assertEquals(source.acls, target.acls);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deny * write topic:logs",
                "deny ship write topic:lo*",
                "deny ship all topic:logs",
                "deny * write transactional-id:ship"
            })
    void theOperatorsOwnWriteBlockIsNotCopied(String acl) {
        var before = Set.copyOf(target.acls);
        source.has(acl);
        assertOne(sync(), "would lock the producers out");
        assertFalse(cutOverOfLogs().isEmpty());
        assertEquals(List.of(), sync("conflicts"));
        target.copies.put("logs", MirrorTopicState.MOVED);
        assertEquals(List.of(), sync());
        assertEquals(before, target.acls);
    }

    @Test
    void theBanOfAReaderIsCopied() {
        source.has("deny audit all topic:shop-orders");
        assertEquals(List.of(), sync());
        assertEquals(source.acls, target.acls);
    }

    @Test
    void anApplicationStaysMovedWhenItsTopicIsCreatedAgain() {
        target.copies.remove("shop-orders");
        target.notes.put(DeletedTopicNotes.key("shop-orders"), new Uuid(1, 2).toString());
        target.topics.add("shop-orders");
        source.loses("allow shop all transactional-id:shop-*");
        assertConflict("The source has removed");
    }

    @Test
    void whatAKilledSyncDidNotCreateCanBeCopiedAgain() {
        killASyncAfterTheAclOfAnn();
        assertEquals(List.of(), sync("repeated-copies:user:bob"));
        assertEquals(List.of(), sync());
        assertEquals(source.acls, target.acls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"deny * read group:ship", "deny ship all group:ship", "deny * read group:shi*"})
    void theLockOutOfAGroupIsNotCopied(String acl) {
        source.has(acl);
        assertConflict("would lock the group out");
    }

    @Test
    void aDenyForAnotherUserOfAGroupIsCopied() {
        source.has("allow eve read group:*");
        sync();
        source.has("deny eve read group:ship");
        assertEquals(List.of(), sync());
        assertEquals(source.acls, target.acls);
    }
}
