package io.barnabas.metadata.controller;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.ConfigsImage.ResourceType;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.TiersImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.PartitionId;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AbandonHistoryRequest;
import io.barnabas.protocol.message.AlterTierRequest;
import io.barnabas.protocol.message.AlterTierRequest.TierPointerChange;
import io.barnabas.protocol.message.AlterTierResponse;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import io.barnabas.protocol.metadata.RetiredFolderRecord;
import io.barnabas.protocol.tier.StoreLayout;
import io.barnabas.protocol.tier.TierCodec;
import io.barnabas.protocol.tier.TierPointer;
import io.barnabas.protocol.wire.ApiMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Broker 1 leads the only partition of a tiered topic. */
class TierPointersTest {
    private static final PartitionId ID = new PartitionId(Deciders.idOf("t"), 0);
    private static final StoreLayout LAYOUT = new StoreLayout("cluster.1");
    private static final TierPointer FIRST = TierPointer.first(LAYOUT.partition(ID, Uuid.ONE), 0);
    private static final TierPointer SECOND = FIRST.endingWith("upload", 10, 0, 100, 1);

    private MetadataImage image = Deciders.topic(Deciders.cluster(1, 2), "t", 1, 1, 2)
            .applyAll(List.of(BarnabasVersion.latestRecord(), tiering("true")));

    private final int epoch = image.topics().byName("t").partition(0).leaderEpoch();

    private static ApiMessage tiering(String value) {
        return Deciders.config(ResourceType.TOPIC, "t", TiersImage.ENABLE_KEY, value);
    }

    @BeforeEach
    void begin() {
        assertEquals(0, ask(1, new AlterTierRequest().storeName(LAYOUT.name())).errorCode());
        assertEquals(ErrorCode.NONE, commit(1, epoch, FIRST));
    }

    private AlterTierResponse ask(int broker, AlterTierRequest request) {
        request.brokerId(broker).brokerEpoch(image.cluster().broker(broker).epoch());
        var decision = TierDecider.alter(image, request, false);
        image = image.applyAll(decision.records());
        return decision.response();
    }

    private ErrorCode commit(int broker, int leaderEpoch, TierPointer pointer) {
        var change = new TierPointerChange().leaderEpoch(leaderEpoch).pointer(TierCodec.encode(pointer.toRecord(ID)));
        return ErrorCode.of(ask(broker, new AlterTierRequest().pointers(List.of(change)))
                .pointerErrors()
                .get(0));
    }

    private TierPointer pointer() {
        return image.tiers().pointer(ID.topicId(), 0);
    }

    @Test
    void onlyTheLeaderReplacesThePointerThatItHasSeen() {
        assertEquals(ErrorCode.FENCED_LEADER_EPOCH, commit(2, epoch, SECOND));
        assertEquals(ErrorCode.FENCED_LEADER_EPOCH, commit(1, epoch + 1, SECOND));
        assertEquals(ErrorCode.NONE, commit(1, epoch, SECOND));
        assertEquals(ErrorCode.NONE, commit(1, epoch, SECOND), "a repeated request");
        assertEquals(ErrorCode.INVALID_UPDATE_VERSION, commit(1, epoch, FIRST.endingWith("other", 20, 0, 200, 1)));
        assertEquals(ErrorCode.INVALID_REQUEST, commit(1, epoch, SECOND.endingWith("shorter", 5, 0, 50, 1)));
        assertEquals(SECOND, pointer());
    }

    @Test
    void aClusterWithPointersKeepsItsStore() {
        var other = new AlterTierRequest().storeName("cluster.2").replacedStoreName(LAYOUT.name());
        assertEquals(ErrorCode.INVALID_UPDATE_VERSION.code(), ask(1, other).errorCode());
        image = image.apply(tiering("false"));
        assertEquals(0, ask(1, other).errorCode());
        image = image.apply(tiering("true"));
        assertEquals(ErrorCode.INVALID_UPDATE_VERSION, commit(1, epoch, FIRST), "a folder in the old store");
    }

    @Test
    void theFolderIsRetiredWithTheTopicOrItsTiering() {
        for (var record : List.of(tiering("false"), tiering(null), new RemoveTopicRecord().topicId(ID.topicId()))) {
            var tiers = image.apply(record).tiers();
            assertEquals(0, tiers.pointerCount());
            assertEquals(Set.of(FIRST.folder()), tiers.retired());
        }
        var offAndOn = MetadataChange.of(image, List.of(tiering("false"), tiering("true")), 1);
        assertEquals(Set.of(ID), offAndOn.tierPointers());
        assertEquals(Set.of(ID), MetadataChange.between(image, offAndOn.after()).tierPointers());

        image = offAndOn.after();
        ask(2, new AlterTierRequest().notedFolders(List.of(FIRST.folder())));
        assertEquals(Set.of(), image.tiers().retired());
    }

    @Test
    void noFolderIsAddedWhileTooManyAreRetired() {
        image = image.applyAll(IntStream.range(1, 10_000)
                .<ApiMessage>mapToObj(i -> new RetiredFolderRecord().folder("folder " + i))
                .toList());
        assertEquals(ErrorCode.NONE, commit(1, epoch, SECOND));
        image = image.applyAll(List.of(tiering("false"), tiering("true")));
        var again = TierPointer.first(LAYOUT.partition(ID, Uuid.ZERO), 0);
        assertEquals(ErrorCode.THROTTLING_QUOTA_EXCEEDED, commit(1, epoch, again));
        ask(1, new AlterTierRequest().notedFolders(List.of(FIRST.folder())));
        assertEquals(ErrorCode.NONE, commit(1, epoch, again));
    }

    @Test
    void aSnapshotHasPointersAndRetiredFolders() {
        image = image.applyAll(List.of(tiering("false"), tiering("true")));
        assertEquals(ErrorCode.NONE, commit(1, epoch, TierPointer.first(LAYOUT.partition(ID, Uuid.ZERO), 5)));
        assertEquals(
                image.tiers(),
                MetadataImage.EMPTY.applyAll(image.records().toList()).tiers());
    }

    @Test
    void pointersFromABackupOfTheMetadataAreOutdated() {
        image = image.applyAll(HistoryDecider.abandon(image, new AbandonHistoryRequest().minLeaderEpoch(100_000))
                .records());
        assertTrue(pointer().outdated());
        assertEquals(ErrorCode.INVALID_UPDATE_VERSION, commit(1, 100_000, SECOND));
    }
}
