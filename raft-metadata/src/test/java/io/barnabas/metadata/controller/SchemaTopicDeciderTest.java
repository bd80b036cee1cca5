package io.barnabas.metadata.controller;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.image.BarnabasVersion;
import io.barnabas.metadata.image.LevelRange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.metadata.image.SchemaTopicImage;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AbandonHistoryRequest;
import io.barnabas.protocol.message.SchemaTopicRequest;
import io.barnabas.protocol.message.SchemaTopicResponse;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.metadata.RemoveTopicRecord;
import io.barnabas.protocol.move.EnumCodes;
import io.barnabas.protocol.schema.SchemaTopicAction;
import org.junit.jupiter.api.Test;

import static io.barnabas.protocol.schema.SchemaTopic.NAME;
import static io.barnabas.protocol.schema.SchemaTopicAction.CREATE;
import static io.barnabas.protocol.schema.SchemaTopicAction.RELEASE;
import static io.barnabas.protocol.schema.SchemaTopicAction.TAKE_OVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SchemaTopicDeciderTest {
    private final Deciders deciders = new Deciders();
    private long nextId = 1;
    private MetadataImage image =
            Deciders.cluster().applyAll(List.of(BarnabasVersion.latestRecord(), broker(1, 2), broker(2, 2)));

    private static RegisterBrokerRecord broker(int id, int highestLevel) {
        var record = Deciders.registration(id, false);
        record.features()
                .add(new RegisterBrokerRecord.BrokerFeature()
                        .name(BarnabasVersion.FEATURE)
                        .maxSupportedVersion((short) highestLevel));
        return record;
    }

    private SchemaTopicResponse ask(SchemaTopicAction action) {
        var supported = Map.of(BarnabasVersion.FEATURE, new LevelRange((short) 0, BarnabasVersion.HIGHEST));
        var features = new FeaturesDecider(1, List.of(1), supported, (short) 0, deciders.rules);
        var decider = new SchemaTopicDecider(
                deciders.topics, deciders.configs, deciders.effective, features, () -> new Uuid(9, nextId++));
        return commit(decider.decide(
                image,
                new SchemaTopicRequest().action(EnumCodes.encode(action)).replicationFactor((short) 2),
                "User:a"));
    }

    private <R> R commit(Decision<R> decision) {
        image = image.applyAll(RecordBatchCodec.decode(RecordBatchCodec.encode(decision.records())));
        assertEquals(
                image.schemaTopic(),
                MetadataImage.EMPTY.applyAll(image.records().toList()).schemaTopic(),
                "a snapshot");
        return decision.response();
    }

    private void assertRefused(SchemaTopicAction action, String words) {
        var before = image;
        var response = ask(action);
        assertTrue(response.errorMessage().contains(words), response::toString);
        assertEquals(before, image);
    }

    private PartitionImage partition() {
        return image.topics().byName(NAME).partition(0);
    }

    private long skipSince(SchemaTopicImage applied) {
        return image.schemaTopic().idsToSkip(applied.gapSeries(), applied.gaps());
    }

    @Test
    void theFirstUseRaisesTheLevelOnceAllNodesSupportIt() {
        image = image.apply(broker(3, 1).fenced(true));
        assertRefused(CREATE, "Broker 3");

        image = image.apply(broker(3, 2));
        var created = ask(CREATE);
        assertTrue(created.ours());
        assertEquals(created, ask(CREATE));
        assertEquals(2, image.features().level(BarnabasVersion.FEATURE));
        assertEquals(0, image.schemaTopic().idsToSkip(null, 0));
    }

    @Test
    void levelZeroIsLeftToTheOperator() {
        image = Deciders.cluster(1, 2);
        assertRefused(CREATE, "cluster upgrade");
    }

    @Test
    void aForeignTopicStaysForeignAndAllItsObstaclesAreNamed() {
        assertRefused(TAKE_OVER, "no topic");
        image = Deciders.topic(image, NAME, 2, 1);

        assertFalse(ask(CREATE).ours());
        assertFalse(ask(RELEASE).ours());
        assertRefused(TAKE_OVER, "2 partitions");
        assertRefused(TAKE_OVER, "cleanup.policy=delete");
        assertEquals(1, image.features().level(BarnabasVersion.FEATURE));
    }

    @Test
    void eachChangeOfTheWriterHasOneNewEpoch() {
        ask(CREATE);
        var created = image.schemaTopic();
        var epochs = new ArrayList<Integer>();
        for (var action : List.of(RELEASE, RELEASE, TAKE_OVER, TAKE_OVER)) {
            assertEquals(action == TAKE_OVER, ask(action).ours());
            epochs.add(partition().leaderEpoch());
        }
        assertEquals(List.of(1, 1, 2, 2), epochs);
        assertEquals(10_000, skipSince(created));
    }

    @Test
    void onlyUncleanElectionsCountAndTheyAddUp() {
        ask(CREATE);
        var created = image.schemaTopic();
        var skips = new ArrayList<Long>();
        for (int election = 0; election < 3; election++) {
            Integer other = 3 - partition().leader();
            var isr = partition().isr().stream().filter(other::equals).toList();
            var change = new Elections(image, deciders.effective, other::equals, -1)
                    .change(
                            image.topics().byName(NAME),
                            partition(),
                            isr,
                            partition().recovering(),
                            Elections.Kind.UNCLEAN);
            commit(Decision.of(List.of(change), null));
            skips.add(skipSince(created));
        }
        assertEquals(List.of(0L, 10_000L, 20_000L), skips);
    }

    @Test
    void aLostOnlyReplicaCountsWithAndWithoutEligibleLeaders() {
        image = Deciders.topic(image, NAME, 1, 1);
        var topic = image.topics().byName(NAME);
        var ours = image.apply(
                SchemaTopicImage.UNUSED.toRecord().topicId(topic.id()).gapSeries(topic.id()));
        for (var start : List.of(ours, Deciders.withElr(ours))) {
            image = start;
            image = image.apply(new Elections(image, deciders.effective, id -> false, -1)
                    .expel(topic, partition(), partition().leader()));
            image = image.apply(Elections.among(image, deciders.effective)
                    .change(topic, partition(), partition().isr(), false));
            assertEquals(10_000, skipSince(ours.schemaTopic()));
        }
    }

    @Test
    void restoredMetadataSkipsAlthoughTheLostOneHadCountedAsFar() {
        ask(CREATE);
        var backup = image;
        ask(RELEASE);
        ask(TAKE_OVER);
        var inTopic = image.schemaTopic();

        image = backup;
        commit(HistoryDecider.abandon(image, new AbandonHistoryRequest().minLeaderEpoch(100_002)));
        assertEquals(10_000, skipSince(inTopic));
    }

    @Test
    void restoredMetadataFromBeforeTheTopicSkipsToo() {
        image = Deciders.topic(image, "orders", 1, 1);
        commit(HistoryDecider.abandon(image, new AbandonHistoryRequest().minLeaderEpoch(100_000)));
        ask(CREATE);
        assertEquals(100_000, image.schemaTopic().idsToSkip(null, 0));
    }

    @Test
    void newMetadataWithoutTopicsSkipsToo() {
        commit(HistoryDecider.abandon(
                image, new AbandonHistoryRequest().minLeaderEpoch(100_000).minProducerId(1_000_000_000)));
        ask(CREATE);
        assertEquals(100_000, image.schemaTopic().idsToSkip(null, 0));
    }

    @Test
    void aRemovedTopicIsReleasedAndItsSuccessorSkips() {
        var id = ask(CREATE).topicId();
        commit(Decision.of(List.of(new RemoveTopicRecord().topicId(id)), null));
        assertFalse(image.schemaTopic().isOurs());
        ask(CREATE);
        assertEquals(10_000, image.schemaTopic().idsToSkip(null, 0));
    }
}
