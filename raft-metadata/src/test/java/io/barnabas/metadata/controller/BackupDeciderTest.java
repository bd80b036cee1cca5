package io.barnabas.metadata.controller;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.NewestBackup;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterBackupRequest;
import io.barnabas.protocol.message.AlterBackupRequest.ConfigToRestore;
import io.barnabas.protocol.message.AlterBackupRequest.TopicToRestore;
import io.barnabas.protocol.message.AlterBackupResponse;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.message.AlterTierRequest.TierPointerChange;
import io.barnabas.protocol.metadata.BrokerRegistrationChangeRecord;
import io.barnabas.protocol.metadata.ObjectStoreRecord;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import io.barnabas.protocol.metadata.UserScramCredentialRecord;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.tier.BackupAction;
import io.barnabas.protocol.tier.BackupName;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BackupDeciderTest {
    private static final StoreLayout OWN = new StoreLayout("new.000000000000000a");
    private static final BackupName BACKUP = new BackupName("old.000000000000000b", 1_000);
    private static final Uuid HOLD = new Uuid(1, 1);
    private static final PartitionId SOURCE = new PartitionId(new Uuid(5, 5), 0);
    private static final TierPointer SAVED =
            TierPointer.first(BACKUP.layout().partition(SOURCE, HOLD), 3).endingWith("upload", 20, 4, 100, 1);

    private final Deciders deciders = new Deciders();
    private long nowMs;
    private long nextId = 1;
    private final LogStartHold hold = new LogStartHold(() -> nowMs);
    private MetadataImage image = Deciders.cluster(1, 2)
            .apply(Deciders.level(BarnabasVersion.FEATURE, 1))
            .apply(new ObjectStoreRecord().name(OWN.name()).url("file:/store"));

    private AlterBackupResponse ask(int broker, BackupAction action, AlterBackupRequest request) {
        Supplier<Uuid> ids = () -> new Uuid(8, nextId++);
        var schemas =
                new SchemaTopicDecider(deciders.topics, deciders.configs, deciders.effective, deciders.features, ids);
        var decider = new BackupDecider(
                hold,
                new RestoredTopicsDecider(deciders.topics, deciders.effective, schemas, bound -> 0, ids),
                new RestoredSettingsDecider(deciders.configs, deciders.rules.heap(), ids),
                schemas);
        var decision = decider.alter(
                image, request.action(EnumCodes.encode(action)).brokerId(broker).brokerEpoch(broker + 10));
        image = image.applyAll(RecordBatchCodec.decode(RecordBatchCodec.encode(decision.records())));
        return decision.response();
    }

    private boolean succeeds(int broker, BackupAction action) {
        return ask(broker, action, new AlterBackupRequest().holdId(HOLD)).errorCode() == 0;
    }

    private static AlterBackupRequest restoreOf(String name, TierPointer pointer) {
        var topic = new TopicToRestore()
                .name(name)
                .sourceTopicId(SOURCE.topicId())
                .partitionCount(2)
                .replicationFactor((short) 1)
                .highestEpoch(7)
                .configs(List.of(
                        new ConfigToRestore().name(TiersImage.ENABLE_KEY).value("true")))
                .pointers(RecordBatchCodec.encode(List.of(pointer.toRecord(SOURCE))));
        return new AlterBackupRequest()
                .backupKey(BACKUP.key())
                .nextProducerId(5_000)
                .topics(List.of(topic));
    }

    private List<String> restore(AlterBackupRequest request) {
        var response = ask(1, BackupAction.RESTORE_TOPICS, request);
        assertEquals(0, response.errorCode(), response::toString);
        return response.refusals();
    }

    private TierPointer pointer() {
        return image.tiers().pointer(image.topics().byName("orders").id(), 0);
    }

    private ErrorCode commit(TierPointer next) {
        var topic = image.topics().byName("orders");
        int leader = topic.partition(0).leader();
        var change = new TierPointerChange()
                .leaderEpoch(topic.partition(0).leaderEpoch())
                .pointer(TierCodec.encode(next.toRecord(new PartitionId(topic.id(), 0))));
        var request =
                new AlterTierRequest().brokerId(leader).brokerEpoch(leader + 10).pointers(List.of(change));
        var decision = TierDecider.alter(image, request, hold.isHeld(image));
        image = image.applyAll(decision.records());
        return ErrorCode.of(decision.response().pointerErrors().get(0));
    }

    @Test
    void aBackupIsUnderWayUntilItsLastRelease() {
        assertFalse(hold.isBackupUnderWay(image));
        assertTrue(succeeds(1, BackupAction.HOLD));
        ask(1, BackupAction.RELEASE, new AlterBackupRequest().holdId(HOLD).goesOn(true));
        assertFalse(hold.isHeld(image));
        nowMs += 2 * BackupAction.HOLD_MS;
        assertTrue(hold.isBackupUnderWay(image));
        assertTrue(succeeds(1, BackupAction.RELEASE));
        assertFalse(hold.isBackupUnderWay(image));
    }

    @Test
    void aBackupLearnsThatSweepersRanWhileItsBrokerWasFenced() {
        var release = new AlterBackupRequest().holdId(HOLD).goesOn(true);
        assertTrue(succeeds(1, BackupAction.HOLD));
        assertFalse(ask(1, BackupAction.RELEASE, release).forgotten());
        var fence =
                new BrokerRegistrationChangeRecord().brokerId(1).brokerEpoch(11).fenced((byte) 1);
        assertFalse(hold.isBackupUnderWay(image.apply(fence)));
        assertTrue(ask(1, BackupAction.RELEASE, release).forgotten());
    }

    @Test
    void aRestoredTopicHasNewIdsEpochsAndFolders() {
        assertEquals(List.of(), restore(restoreOf("orders", SAVED)));
        var topic = image.topics().byName("orders");
        assertNotEquals(SOURCE.topicId(), topic.id());
        assertEquals(1_000_007, topic.partition(1).leaderEpoch());
        assertTrue(OWN.isPartition(pointer().folder()));
        assertEquals(
                new TierPointer(
                        1, pointer().folder(), "upload", 3, 20, 4, 100, 1, false, SAVED.folder(), 1_000_007, 20),
                pointer());
        assertEquals(1L << 40, image.firstProducerId());
        assertEquals(1L << 40, image.producerIds().nextProducerId());
        assertEquals(
                image, MetadataImage.EMPTY.applyAll(image.records().toList()).at(image.index()));

        var before = image;
        assertEquals(List.of(), restore(restoreOf("orders", SAVED)));
        assertEquals(before, image);
        assertEquals(List.of(), restore(restoreOf("copy", SAVED)));
        assertEquals(1L << 40, image.producerIds().nextProducerId());

        image = image.apply(new RemoveTopicRecord().topicId(topic.id()));
        assertEquals(
                Set.of(before.tiers().pointer(topic.id(), 0).folder()),
                image.tiers().retired());
        assertFalse(image.tiers().restored().containsKey(topic.id()));
    }

    @Test
    void onlyAWholeRestoreOfTheSameBackupFinishesAWholeRestore() {
        restore(restoreOf("orders", SAVED).wholeCluster(true));
        var id = image.topics().byName("orders").id();
        var request = new AlterBackupRequest().topicIds(List.of(id));
        ask(1, BackupAction.NOTE_FINISHED, request.backupKey(BACKUP.key()));
        ask(1, BackupAction.NOTE_FINISHED, request.backupKey("another").wholeCluster(true));
        assertFalse(image.tiers().origin(id).finished());
        ask(1, BackupAction.NOTE_FINISHED, request.backupKey(BACKUP.key()));
        assertTrue(image.tiers().origin(id).finished());
    }

    @Test
    void aTopicThatIsRefusedChangesNothing() {
        image = Deciders.topic(image, "taken", 1, 1);
        var before = image;
        var ofOwnFolder = TierPointer.first(OWN.partition(SOURCE, HOLD), 0);
        var untiered = restoreOf("orders", SAVED);
        untiered.topics().get(0).configs(List.of());
        var huge = restoreOf("orders", SAVED);
        huge.topics().get(0).partitionCount(Integer.MAX_VALUE);
        for (var request : List.of(
                restoreOf("taken", SAVED),
                restoreOf("__consumer_offsets", SAVED),
                restoreOf("orders", ofOwnFolder),
                restoreOf("orders", SAVED.endingWith("../upload", 20, 4, 100, 1)),
                untiered,
                huge)) {
            assertEquals(1, restore(request).size(), request::toString);
        }
        assertEquals(List.of(), restore(restoreOf("orders", SAVED).validateOnly(true)));
        assertEquals(before, image);
    }

    @Test
    void aHoldStopsLogStartsButNoUploads() {
        restore(restoreOf("orders", SAVED));
        assertTrue(succeeds(1, BackupAction.HOLD));
        assertFalse(succeeds(2, BackupAction.HOLD));
        assertEquals(ErrorCode.OFFSET_NOT_AVAILABLE, commit(pointer().startingAt(10)));
        assertEquals(ErrorCode.NONE, commit(pointer().endingWith("next", 30, 4, 200, 1)));
        assertTrue(succeeds(1, BackupAction.CHECK_HOLD));
        assertTrue(succeeds(1, BackupAction.RELEASE));
        assertEquals(ErrorCode.NONE, commit(pointer().startingAt(10)));
    }

    @Test
    void aHoldEndsWithItsTimeItsControllerOrItsBroker() {
        for (var end : List.<Runnable>of(
                () -> nowMs += BackupAction.HOLD_MS, hold::forget, () -> image = Deciders.fence(image, 1))) {
            assertTrue(succeeds(1, BackupAction.HOLD));
            assertTrue(succeeds(1, BackupAction.CHECK_HOLD));
            end.run();
            assertFalse(succeeds(1, BackupAction.CHECK_HOLD));
        }
        assertTrue(succeeds(2, BackupAction.HOLD));
    }

    private boolean commits(String cluster, long timeMs, long index) {
        var backup = new NewestBackup(timeMs, new BackupName(cluster, timeMs).key(), index, false);
        return send(BackupAction.COMMIT, backup.toRecord()).errorCode() == 0;
    }

    private AlterBackupResponse send(BackupAction action, ApiMessage... records) {
        return ask(1, action, new AlterBackupRequest().records(RecordBatchCodec.encode(List.of(records))));
    }

    @Test
    void theNewestBackupIsNeverReplacedByAnOlderOrForeignOne() {
        assertTrue(commits(OWN.name(), 2_000, 50));
        assertTrue(commits(OWN.name(), 2_000, 50));
        assertFalse(commits(OWN.name(), 3_000, 49));
        assertFalse(commits(BACKUP.cluster(), 3_000, 60));
        assertEquals(50, image.tiers().newestBackup().orElseThrow().metadataIndex());
    }

    private static UserScramCredentialRecord user(String name, int mechanism) {
        var key = new byte[] {1};
        return new UserScramCredentialRecord()
                .name(name)
                .mechanism((byte) mechanism)
                .iterations(4_096)
                .salt(key)
                .storedKey(key)
                .serverKey(key);
    }

    @Test
    void settingsAreOnlyAdded() {
        var entity = QuotaEntity.of(QuotaEntity.USER, "shop");
        image = image.apply(user("admin", 2))
                .apply(entity.toRecord("producer_byte_rate").value(5));
        var response = send(
                BackupAction.RESTORE_SETTINGS,
                user("admin", 1),
                user("shop", 1),
                user("shop", 2),
                entity.toRecord("producer_byte_rate").value(1),
                entity.toRecord("consumer_byte_rate").value(2),
                entity.toRecord("request_percentage").value(-1));
        assertEquals(1, response.refusals().size(), response::toString);
        assertEquals(List.of(user("admin", 2)), List.copyOf(image.scram().credentials("admin")));
        assertEquals(2, image.scram().credentials("shop").size());
        assertEquals(
                Map.of("producer_byte_rate", 5.0, "consumer_byte_rate", 2.0),
                image.clientQuotas().of(entity));
    }

    @Test
    void otherRecordsAreNoSettings() {
        var before = image;
        for (var record : List.<ApiMessage>of(
                Deciders.level("group.version", 1),
                Deciders.config(ResourceType.TOPIC, "orders", "retention.ms", "1"),
                Deciders.config(ResourceType.BROKER, "1", "log.retention.ms", "1"))) {
            assertEquals(
                    ErrorCode.INVALID_REQUEST.code(),
                    send(BackupAction.RESTORE_SETTINGS, record).errorCode());
        }
        assertEquals(before, image);
    }
}
