package io.barnabas.metadata.controller;

import java.util.List;

import io.barnabas.metadata.controller.decision.Decision;
import io.barnabas.metadata.controller.mirror.MirrorSupport;
import io.barnabas.metadata.image.MetadataChange;
import io.barnabas.metadata.image.MetadataImage;
import io.barnabas.metadata.image.MirrorImage;
import io.barnabas.metadata.image.MirroredTopic;
import io.barnabas.metadata.image.PartitionImage;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.message.AlterMirrorRequest;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorNoteChange;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorPartitionChange;
import io.barnabas.protocol.message.AlterMirrorRequest.MirrorTopicChange;
import io.barnabas.protocol.message.AlterMirrorResponse;
import io.barnabas.protocol.message.DeleteTopicsRequest;
import io.barnabas.protocol.message.DeleteTopicsResponse.DeletableTopicResult;
import io.barnabas.protocol.metadata.RegisterBrokerRecord;
import io.barnabas.protocol.mirror.MirrorAction;
import io.barnabas.protocol.wire.ApiMessage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A cluster of three brokers that know mirrors. Its decisions pass through the encoding of the log. */
final class MirrorBench {
    static final String SOURCE = "the-source";
    static final int SOURCE_EPOCH = 50;
    static final int FIRST_EPOCH = 1_000_050;

    final Deciders deciders;
    MetadataImage image = Deciders.cluster();
    long nowMs = 1_000;
    /** Of the last decision. */
    MetadataChange change;
    /** Of the last decision. */
    List<ApiMessage> records;

    private final MirrorCopies copies;
    private List<Integer> voters = List.of(Deciders.NODE);
    private long nextId = 1;

    MirrorBench(Dice dice) {
        deciders = new Deciders(dice);
        copies = new MirrorCopies(deciders.topics, deciders.effective, dice, () -> new Uuid(8, nextId++));
        for (int broker = 1; broker <= 3; broker++) {
            image = image.apply(upgraded(broker));
        }
    }

    static RegisterBrokerRecord upgraded(int broker) {
        var record = Deciders.registration(broker, false);
        record.features().add(new RegisterBrokerRecord.BrokerFeature().name(MirrorSupport.FEATURE));
        return record;
    }

    void voters(Integer... ids) {
        voters = List.of(ids);
    }

    MirrorsDecider decider() {
        return new MirrorsDecider(Deciders.CLUSTER, new MirrorSupport(Deciders.NODE, voters, (short) 0), copies);
    }

    MirrorImage mirror() {
        return image.mirror();
    }

    MirroredTopic topic(String name) {
        return mirror().topic(name);
    }

    List<Integer> epochs(String name) {
        return image.topics().byName(name).partitions().stream()
                .map(PartitionImage::leaderEpoch)
                .toList();
    }

    static AlterMirrorRequest request(MirrorAction action, MirrorTopicChange... topics) {
        return new AlterMirrorRequest()
                .action(action.code())
                .sourceClusterId(SOURCE)
                .sourceServers("kafka:9092")
                .topics(List.of(topics));
    }

    static MirrorNoteChange note(String key, String value) {
        return new MirrorNoteChange().key(key).value(value);
    }

    /** A topic as the source has it. */
    static MirrorTopicChange ofSource(String name, int partitions) {
        return new MirrorTopicChange()
                .name(name)
                .sourceTopicId(Deciders.idOf(name))
                .partitionCount(partitions)
                .sourceEpoch(SOURCE_EPOCH)
                .reason("It has diverged.");
    }

    /** A topic as it is here, with all that any action needs. Partition n ends at 100 + n. */
    MirrorTopicChange seen(String name) {
        var here = image.topics().byName(name);
        var topic = ofSource(name, here.partitionCount()).topicId(here.id());
        here.partitions().forEach(partition -> topic.partitions()
                .add(new MirrorPartitionChange()
                        .index(partition.partition())
                        .offset(100L + partition.partition())
                        .leaderEpoch(partition.leaderEpoch())));
        return topic;
    }

    /** An action on a topic, in the current turn. */
    AlterMirrorRequest request(MirrorAction action, String name) {
        return request(action, seen(name)).turn(mirror().turn());
    }

    <R> R commit(Decision<R> decision) {
        records = RecordBatchCodec.decode(RecordBatchCodec.encode(decision.records()));
        change = MetadataChange.of(image, records, image.index() + 1);
        image = change.after();
        return decision.response();
    }

    AlterMirrorResponse ask(AlterMirrorRequest request) {
        var decision = decider().alter(image, request, ++nowMs);
        assertTrue(decision.records().size() <= Decision.MAX_RECORDS);
        return commit(decision);
    }

    AlterMirrorResponse succeed(AlterMirrorRequest request) {
        var response = ask(request);
        assertEquals(ErrorCode.NONE, ErrorCode.of(response.errorCode()), response.errorMessage());
        return response;
    }

    void succeed(String name, MirrorAction... actions) {
        for (var action : actions) {
            succeed(request(action, name));
        }
    }

    void refuse(AlterMirrorRequest request, ErrorCode error, String words) {
        var decision = decider().alter(image, request, nowMs);
        var response = decision.response();
        assertEquals(error, ErrorCode.of(response.errorCode()), response.errorMessage());
        assertTrue(response.errorMessage().contains(words), response.errorMessage());
        assertEquals(List.of(), decision.records());
    }

    DeletableTopicResult delete(String name) {
        var request = new DeleteTopicsRequest().topicNames(List.of(name));
        return commit(deciders.topics.delete(image, request, Deciders.NO_QUOTA))
                .responses()
                .get(0);
    }
}
