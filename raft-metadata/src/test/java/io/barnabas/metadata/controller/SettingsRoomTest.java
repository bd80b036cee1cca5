package io.barnabas.metadata.controller;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.limits.PartitionHeap;
import io.barnabas.metadata.controller.limits.RegistrationRoom;
import io.barnabas.metadata.controller.limits.RequesterScope;
import io.barnabas.metadata.controller.limits.SecurityLimits;
import io.barnabas.metadata.controller.security.ClientQuotasDecider;
import io.barnabas.metadata.controller.security.CreateAclsDecider;
import io.barnabas.metadata.controller.security.ScramDecider;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.HeapWeight;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterClientQuotasRequest;
import io.barnabas.protocol.message.AlterUserScramCredentialsRequest;
import io.barnabas.protocol.message.ControllerRegistrationRequest;
import io.barnabas.protocol.message.CreateAclsRequest;
import io.barnabas.protocol.message.CreatePartitionsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest;
import io.barnabas.protocol.message.CreateTopicsRequest.CreatableTopic;
import io.barnabas.protocol.message.IncrementalAlterConfigsRequest;
import io.barnabas.protocol.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import io.barnabas.protocol.metadata.AccessControlEntryRecord;
import io.barnabas.protocol.metadata.DelegationTokenRecord;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.RemoveAccessControlEntryRecord;
import io.barnabas.protocol.metadata.RemoveDelegationTokenRecord;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import io.barnabas.protocol.metadata.RemoveUserScramCredentialRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Broker 2 has the smallest heap, 32 MiB. A third of the 16 MiB beyond its base is the room for all settings. */
@Tag("slow")
class SettingsRoomTest {
    private static final short REFUSED = ErrorCode.POLICY_VIOLATION.code();
    private static final String LONG = "v".repeat(1_000);
    private static final RequesterScope ALL = RequesterScope.EVERYTHING;

    private final Deciders deciders = new Deciders();
    private final Map<String, RequesterScope.UserHoldings> holdings = new HashMap<>();
    private int namesAsked;
    private MetadataImage image = Deciders.cluster(1).apply(registration(2, 32));

    private static RegisterBrokerRecord registration(int broker, long heapMib) {
        var heap = new PartitionHeap(heapMib << 20).asFeature();
        var record = Deciders.registration(broker, false);
        record.features()
                .add(new RegisterBrokerRecord.BrokerFeature()
                        .name(heap.name())
                        .maxSupportedVersion(heap.maxSupportedVersion()));
        return record;
    }

    private RequesterScope of(String prefix) {
        Predicate<String> isOwn = name -> {
            namesAsked++;
            return name.startsWith(prefix);
        };
        return new RequesterScope(
                isOwn, isOwn, holdings.computeIfAbsent(prefix, first -> new RequesterScope.UserHoldings()));
    }

    private <R> R commit(Decision<R> decision) {
        image = image.applyAll(decision.records())
                .at(image.index() + Math.min(1, decision.records().size()));
        return decision.response();
    }

    /** A value of null deletes the config. */
    private AlterConfigsResourceResponse set(
            RequesterScope scope, ResourceType type, String name, String key, String value) {
        var config = new IncrementalAlterConfigsRequest.AlterableConfig()
                .name(key)
                .value(value)
                .configOperation((byte) (value == null ? 1 : 0));
        var resource = new IncrementalAlterConfigsRequest.AlterConfigsResource()
                .resourceType(type.id())
                .resourceName(name)
                .configs(List.of(config));
        var request = new IncrementalAlterConfigsRequest().resources(List.of(resource));
        return commit(deciders.configs.alter(image, request, scope)).responses().get(0);
    }

    private short setOfGroup(RequesterScope scope, String group, String value) {
        return set(scope, ResourceType.GROUP, group, "key", value).errorCode();
    }

    /** Returns how many attempts were accepted before the first refusal. */
    private static int fill(IntFunction<Short> attempt) {
        for (int accepted = 0; accepted < 20_000; accepted++) {
            short error = attempt.apply(accepted);
            if (error != 0) {
                assertEquals(REFUSED, error);
                return accepted;
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private short createTopic(RequesterScope scope, String name, int partitions, String policy) {
        var topic = new CreatableTopic().name(name).numPartitions(partitions).replicationFactor((short) 2);
        if (policy != null) {
            topic.configs()
                    .add(new CreateTopicsRequest.CreatableTopicConfig()
                            .name("cleanup.policy")
                            .value(policy));
        }
        var request = new CreateTopicsRequest().topics(List.of(topic));
        return commit(deciders.topics.create(image, request, Deciders.NO_QUOTA, scope))
                .topics()
                .get(0)
                .errorCode();
    }

    private short createAcl(int number) {
        var acl = new CreateAclsRequest.AclCreation()
                .resourceType((byte) 2)
                .resourceName(number + LONG)
                .resourcePatternType((byte) 3)
                .principal("User:a")
                .host("*")
                .operation((byte) 3)
                .permissionType((byte) 2);
        var request = new CreateAclsRequest().creations(List.of(acl));
        return commit(CreateAclsDecider.create(
                        image, request, "User:admin", () -> new Uuid(1, number), Deciders.room(image)))
                .results()
                .get(0)
                .errorCode();
    }

    private void assertFull() {
        assertTrue(
                image.settingsBytes() > 5 << 20 && image.settingsBytes() < 6 << 20, image.settingsBytes() + " bytes");
    }

    @ParameterizedTest
    @EnumSource(names = {"GROUP", "CLIENT_METRICS", "BROKER"})
    void configsStopAtTheSmallestHeapAndCanStillBeChangedAndDeleted(ResourceType type) {
        fill(i -> set(ALL, type, "1", "key" + i, LONG.repeat(30)).errorCode());
        assertFull();
        var message = set(ALL, type, "1", "new", LONG.repeat(31)).errorMessage();
        assertTrue(message.matches(".*32 MiB of broker 2.*Delete.*KAFKA_HEAP_OPTS.*"), message);

        // As after an upgrade, or a restart with a smaller heap.
        image = image.apply(registration(2, 20));
        assertEquals(0, set(ALL, type, "1", "key0", "w".repeat(30_000)).errorCode());
        assertEquals(0, set(ALL, type, "1", "key1", null).errorCode());

        image = image.apply(registration(2, 64));
        assertEquals(0, set(ALL, type, "1", "new", LONG.repeat(31)).errorCode());
    }

    @Test
    void theConfigsOfNewTopicsCount() {
        fill(i -> createTopic(ALL, "t" + i, 1, LONG.repeat(30)));
        assertFull();
        assertEquals(0, createTopic(ALL, "plain", 1, null));
        image = image.apply(
                new RemoveTopicRecord().topicId(image.topics().byName("t0").id()));
        assertEquals(0, createTopic(ALL, "t0", 1, LONG.repeat(30)));
    }

    @Test
    void aclsHaveAReserveBeyondWhatUsersCanFill() {
        fill(i -> setOfGroup(ALL, "g" + i, LONG));
        assertTrue(fill(this::createAcl) > 100);
        assertFull();
    }

    @Test
    void scramUsersMustFit() {
        fill(i -> {
            var user = new AlterUserScramCredentialsRequest.ScramCredentialUpsertion()
                    .name(i + LONG)
                    .mechanism((byte) 1)
                    .iterations(4_096)
                    .saltedPassword(new byte[32]);
            var request = new AlterUserScramCredentialsRequest().upsertions(List.of(user));
            return commit(ScramDecider.alter(
                            image,
                            request,
                            "User:admin",
                            each -> new UserScramCredentialRecord().name(each.name()),
                            Deciders.room(image)))
                    .results()
                    .get(0)
                    .errorCode();
        });
        assertFull();
    }

    private short alterQuota(int number, boolean removes) {
        var entry = new AlterClientQuotasRequest.EntryData()
                .entity(List.of(new AlterClientQuotasRequest.EntityData()
                        .entityType("user")
                        .entityName(number + LONG)))
                .ops(List.of(new AlterClientQuotasRequest.OpData()
                        .key("request_percentage")
                        .value(5)
                        .remove(removes)));
        var request = new AlterClientQuotasRequest().entries(List.of(entry));
        return commit(ClientQuotasDecider.alter(image, request, "User:admin", Set.of(), Deciders.room(image)))
                .entries()
                .get(0)
                .errorCode();
    }

    @Test
    void quotasMustFit() {
        fill(i -> alterQuota(i, false));
        assertFull();
        assertEquals(0, alterQuota(0, true));
        assertEquals(0, alterQuota(0, false));
    }

    @Test
    void oneUserLeavesRoomForTheConfigsOfOthers() {
        int accepted = fill(i -> setOfGroup(of("app-"), "app-" + i, LONG));
        assertTrue(accepted > 100 && image.settingsBytes() < 400 << 10, accepted + " groups");
        assertEquals(0, setOfGroup(of("other-"), "other-1", LONG));
        assertEquals(0, setOfGroup(of("app-"), "app-0", null));
        assertEquals(0, setOfGroup(of("app-"), "app-0", LONG));

        fill(i -> createTopic(of("app-"), "app-" + i, 1, LONG.repeat(30)));
        assertEquals(0, createTopic(of("other-"), "other-1", 1, LONG.repeat(30)));
    }

    @Test
    void oneUserLeavesRoomForThePartitionsOfOthers() {
        assertEquals(4, fill(i -> createTopic(of("app-"), "app-" + i, 100, null)));
        var more = new CreatePartitionsRequest()
                .topics(List.of(new CreatePartitionsRequest.CreatePartitionsTopic()
                        .name("app-0")
                        .count(200)
                        .assignments(null)));
        assertEquals(
                REFUSED,
                deciders.partitions
                        .create(image, more, Deciders.NO_QUOTA, of("app-"))
                        .response()
                        .results()
                        .get(0)
                        .errorCode());
        assertEquals(0, createTopic(of("other-"), "other-1", 400, null));
        assertEquals(0, createTopic(ALL, "app-of-administrator", 700, null));
    }

    @Test
    void inALargeClusterAUsersTopicsAreNotCountedForEachRequest() {
        IntStream.range(0, 500).forEach(i -> assertEquals(0, createTopic(ALL, "t" + i, 1, null)));
        IntStream.range(0, 100).forEach(i -> assertEquals(0, createTopic(of("app-"), "app-" + i, 1, null)));
        assertEquals(500, namesAsked);

        IntStream.range(0, 100).forEach(i -> assertEquals(REFUSED, createTopic(of("app-"), "app-large", 400, null)));
        assertEquals(500 + 600, namesAsked);
    }

    @Test
    void oneUserLeavesRoomForTheTokensOfOthers() {
        fill(i -> {
            var token = new DelegationTokenRecord()
                    .tokenId("t" + i)
                    .requester("User:a")
                    .owner(LONG);
            var refusal = Deciders.room(image).addToken(token);
            image = refusal == null ? image.apply(token) : image;
            return refusal == null ? 0 : refusal.error().code();
        });
        assertTrue(image.settingsBytes() < 400 << 10);
        assertNull(Deciders.room(image)
                .addToken(new DelegationTokenRecord().requester("User:b").owner(LONG)));
    }

    @Test
    void partitionsAndSettingsShareTheHeapButNeitherShutsTheOtherOut() {
        var empty = image;
        int alone = fill(i -> createTopic(ALL, "t" + i, 50, null));
        int beside = fill(i -> setOfGroup(ALL, "g" + i, LONG));
        assertTrue(beside > 400 && image.settingsBytes() < 2 << 20, beside + " groups");

        image = empty;
        fill(i -> setOfGroup(ALL, "g" + i, LONG));
        int after = fill(i -> createTopic(ALL, "t" + i, 50, null));
        assertTrue(after > alone / 2 && after < alone * 3 / 4, after + " of " + alone);
    }

    @Test
    void aLongNameGetsNoNewConfigButKeepsItsOldOnes() {
        var name = "g".repeat(30_000);
        assertEquals(ErrorCode.INVALID_REQUEST.code(), setOfGroup(ALL, name, "a"));
        image = image.apply(Deciders.config(ResourceType.GROUP, name, "key", "a"));
        assertEquals(0, setOfGroup(ALL, name, "b"));
        assertEquals(0, setOfGroup(ALL, name, null));
        assertEquals(0, image.settingsBytes());
    }

    @Test
    void theDefaultHeapHoldsTheAclsThatEarlierReleasesPromised() {
        var acl = new AccessControlEntryRecord()
                .resourceName("payments.settlements.v1")
                .principal("User:settlement-service")
                .host("*");
        assertNull(Deciders.room(Deciders.cluster(1)).addOfCluster(SecurityLimits.MAX_ACLS * HeapWeight.of(acl)));
    }

    @Test
    void aNewRegistrationMustFitButAKnownNodeComesBack() {
        var listener = new ControllerRegistrationRequest.Listener().name("C").host(LONG.repeat(30));
        long most = PartitionHeap.ofThisProcess().percent(2);
        var request = new ControllerRegistrationRequest()
                .controllerId(7)
                .listeners(Collections.nCopies((int) (most / 100_000), listener));
        var controllers = new ControllersDecider(Deciders.NODE);
        assertEquals(0, commit(controllers.register(image, request)).errorCode());
        assertEquals(
                ErrorCode.INVALID_REGISTRATION.code(),
                commit(controllers.register(image, request.controllerId(8))).errorCode());

        var large = Deciders.registration(9, false).rack("r".repeat((int) (most / 4)));
        assertNotNull(RegistrationRoom.refusal(image, null, large));
        assertNull(RegistrationRoom.refusal(image, Deciders.registration(9, false), large));
    }

    @Test
    void aSnapshotOfLongValuesHasSmallPieces() {
        image = image.applyAll(IntStream.range(0, 200)
                .mapToObj(i -> Deciders.config(ResourceType.GROUP, "g" + i, "key", LONG.repeat(30)))
                .toList());
        SnapshotCodec.encode(image)
                .forEachRemaining(piece -> assertTrue(piece.length < 1 << 20, piece.length + " bytes"));
        assertEquals(image, SnapshotCodec.decode(SnapshotCodec.encode(image)));
    }

    @Test
    void theWeightFollowsEveryRecord() {
        var random = new Random(1);
        for (int i = 0; i < 2_000; i++) {
            int number = random.nextInt(5);
            var name = "n" + number;
            var text = "\u20ac,a".substring(random.nextInt(3)).repeat(random.nextInt(9));
            var quota = QuotaEntity.of(QuotaEntity.USER, name).toRecord("key" + random.nextInt(2));
            var records = List.<ApiMessage>of(
                    Deciders.config(
                            ResourceType.GROUP, name, "key" + random.nextInt(2), random.nextBoolean() ? text : null),
                    new AccessControlEntryRecord().id(new Uuid(1, number)).resourceName(text),
                    new RemoveAccessControlEntryRecord().id(new Uuid(1, number)),
                    new UserScramCredentialRecord().name(name).salt(new byte[text.length()]),
                    new RemoveUserScramCredentialRecord().name(name),
                    quota.value(i).remove(random.nextBoolean()),
                    new DelegationTokenRecord().tokenId(name).owner(text),
                    new RemoveDelegationTokenRecord().tokenId(name));
            image = image.apply(records.get(random.nextInt(records.size())));
            assertEquals(
                    weightOfRecords(image) - weightOfRecords(Deciders.cluster(1).apply(registration(2, 32))),
                    image.settingsBytes());
        }
    }

    private static long weightOfRecords(MetadataImage some) {
        return some.records().mapToLong(HeapWeight::of).sum();
    }
}
