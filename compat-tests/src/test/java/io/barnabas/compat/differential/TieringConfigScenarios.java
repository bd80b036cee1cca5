package io.barnabas.compat.differential;

import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The configs of tiered storage. {@link TieringFactsTest} has all their combinations, without a broker. */
final class TieringConfigScenarios {
    static final String TIERED = "remote.storage.enable=true";

    private static final byte TOPIC = 2;
    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private TieringConfigScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("tiering-configs-create", TieringConfigScenarios::create),
                new Scenario("tiering-configs-alter", TieringConfigScenarios::alter),
                new Scenario("tiering-configs-compacted", TieringConfigScenarios::compacted),
                new Scenario("tiering-configs-of-brokers", TieringConfigScenarios::ofBrokers));
    }

    private static void create(Session session) {
        session.call(LogConfigScenarios.create(session.name("t"), pairs(TIERED)), 7);
        for (var configs : List.of(
                "cleanup.policy=",
                "local.retention.ms=-1",
                "local.retention.ms=-1 retention.ms=-1",
                "local.retention.ms=5 retention.ms=5",
                "local.retention.ms=6 retention.ms=5",
                "local.retention.bytes=-3",
                "local.retention.bytes=-1 retention.bytes=5",
                "local.retention.bytes=6 retention.bytes=5",
                "local.retention.bytes=6 retention.bytes=-2",
                "remote.copy.lag.ms=-2",
                "remote.copy.lag.ms=6 retention.ms=5",
                "remote.copy.lag.ms=5 local.retention.ms=5",
                "remote.copy.lag.bytes=6 local.retention.bytes=5",
                "remote.log.copy.disable=true",
                "remote.log.copy.disable=true local.retention.ms=5",
                "remote.log.copy.disable=true local.retention.bytes=5",
                "remote.log.copy.disable=true local.retention.bytes=5 retention.bytes=5")) {
            validate(session, session.name("u"), TIERED + " " + configs);
        }
        validate(session, session.name("u"), "local.retention.ms=6 retention.ms=5 remote.copy.lag.ms=7");
        validate(session, "__consumer_offsets", TIERED + " cleanup.policy=compact");
        validate(session, "__transaction_state", TIERED + " cleanup.policy=compact");
        validate(session, "__share_group_state", TIERED);
    }

    private static void validate(Session session, String topic, String configs) {
        CreateTopicsResponseData response =
                session.quietly(LogConfigScenarios.create(topic, pairs(configs)).setValidateOnly(true), 7);
        var result = response.topics().find(topic);
        session.transcript().note(configs + ": " + Errors.forCode(result.errorCode()) + " " + result.errorMessage());
    }

    private static void alter(Session session) {
        var topic = session.name("t");
        session.topic(topic, 1, pairs("local.retention.ms=6000 retention.ms=5000"));
        for (var changes : List.of(
                TIERED,
                TIERED + " local.retention.ms=4000",
                "retention.ms=3000",
                "remote.copy.lag.ms=4001",
                "remote.copy.lag.ms=4000",
                "cleanup.policy=compact",
                "cleanup.policy=compact,delete",
                "remote.log.copy.disable=true",
                "remote.log.copy.disable=true local.retention.ms",
                "remote.storage.enable=false",
                "remote.storage.enable")) {
            noteChange(session, topic, changes);
        }
        var replacement = new AlterConfigsRequestData();
        replacement
                .resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName(topic));
        session.call(replacement, 2);
        LogConfigScenarios.describe(session, topic, "remote.log.copy.disable", "true");
        LogConfigScenarios.describe(session, topic, "remote.storage.enable", "true");
        LogConfigScenarios.describe(session, topic, "remote.copy.lag.ms", "4000");
        LogConfigScenarios.describe(session, topic, "remote.copy.lag.bytes", "-1");
        LogConfigScenarios.describe(session, topic, "local.retention.ms", "-2");
        noteChange(session, topic, "remote.log.delete.on.disable=true");
        noteChange(session, topic, "remote.storage.enable cleanup.policy=compact");
        LogConfigScenarios.describe(session, topic, "remote.storage.enable", "false");
    }

    private static void compacted(Session session) {
        var outcome = session.expected(Errors.INVALID_CONFIG, Errors.NONE).code();
        var configs = TIERED + " cleanup.policy=compact";
        CreateTopicsResponseData created =
                session.quietly(LogConfigScenarios.create(session.name("new"), pairs(configs)), 7);
        assertEquals(outcome, created.topics().find(session.name("new")).errorCode());
        session.topic(session.name("old"), 1);
        assertEquals(outcome, change(session, session.name("old"), configs).errorCode());
        session.transcript().note("as listed");
    }

    private static void ofBrokers(Session session) {
        session.topic(session.name("t"), 1, pairs(TIERED));
        for (var line : List.of(
                "log.remote.copy.lag.ms -2 -1 999999999999",
                "log.remote.copy.lag.bytes -2 5",
                "follower.fetch.last.tiered.offset.enable perhaps true",
                "remote.list.offsets.request.timeout.ms 0 60000",
                "remote.log.manager.copy.max.bytes.per.second 0 1000000",
                "remote.log.manager.fetch.max.bytes.per.second 0 1000000",
                "remote.log.manager.copier.thread.pool.size 4 21",
                "remote.log.manager.expiration.thread.pool.size 4 21",
                "remote.log.manager.follower.thread.pool.size 0 5",
                "remote.log.reader.threads 4 11 21",
                "remote.log.manager.task.interval.ms 1000")) {
            var words = List.of(line.split(" "));
            words.stream().skip(1).forEach(value -> BrokerConfigScenarios.tried(session, "", words.get(0), value));
        }
    }

    private static void noteChange(Session session, String topic, String changes) {
        var result = change(session, topic, changes);
        session.transcript().note(changes + ": " + Errors.forCode(result.errorCode()) + " " + result.errorMessage());
    }

    /** @param changes separated by blanks: {@code KEY=VALUE} sets a key, and {@code KEY} deletes it */
    static IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse change(
            Session session, String topic, String changes) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(TOPIC)
                .setResourceName(topic);
        for (var change : changes.split(" ", -1)) {
            var parts = change.split("=", 2);
            resource.configs()
                    .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                            .setName(parts[0])
                            .setConfigOperation(parts.length == 2 ? SET : DELETE)
                            .setValue(parts.length == 2 ? parts[1] : null));
        }
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        IncrementalAlterConfigsResponseData response = session.quietly(request, 1);
        return response.responses().get(0);
    }

    /** Returns once the broker acts on all earlier changes of the metadata. Kafka describes them a moment before. */
    static void awaitMetadata(Session session) {
        session.topic(session.name(UUID.randomUUID().toString()), 1);
    }

    /** Turns {@code a=1 b=2} into keys and values in turn. */
    static String[] pairs(String configs) {
        return Stream.of(configs.strip().split(" "))
                .flatMap(config -> Stream.of(config.split("=", 2)))
                .toArray(String[]::new);
    }
}
