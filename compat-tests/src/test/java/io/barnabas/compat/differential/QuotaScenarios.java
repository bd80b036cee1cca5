package io.barnabas.compat.differential;

import java.util.List;
import java.util.stream.IntStream;

import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;

/** Sets, describes and removes quotas. Each scenario leaves none behind. */
final class QuotaScenarios {
    private static final String PRODUCE = "producer_byte_rate";
    private static final String REQUESTS = "request_percentage";
    private static final String CONNECTIONS = "connection_creation_rate";

    private QuotaScenarios() {}

    static void filters(SecuritySteps steps, int version) {
        var quotas = alter(
                entry(entity("user", "alice"), PRODUCE, 1e6),
                entry(entity("user", null), "consumer_byte_rate", 2e6),
                entry(entity("user", "CN=a b,O=*%"), "controller_mutation_rate", 2.5),
                entry(entity("user", "<default>"), PRODUCE, 3e6),
                entry(entity("client-id", "app"), REQUESTS, 0.5),
                entry(entity("user", "alice", "client-id", "app"), PRODUCE, 4e6),
                entry(entity("client-id", null, "user", "alice"), PRODUCE, 5e6),
                entry(entity("ip", "192.0.2.1"), CONNECTIONS, 7),
                entry(entity("ip", "localhost"), CONNECTIONS, 100_000),
                entry(entity("ip", null), CONNECTIONS, 100_000));
        quotas.entries().get(0).ops().add(new OpData().setKey(REQUESTS).setValue(250));
        steps.change(quotas.duplicate().setValidateOnly(true), version);
        steps.describe(filter(), version);
        steps.change(quotas, version);
        for (var filter : List.of(
                filter(),
                filter(component("user", 0, "alice")),
                filter(component("user", 0, "nobody")),
                filter(component("user", 1, null)),
                filter(component("user", 2, null)),
                filter(component("user", 2, null), component("client-id", 1, null)),
                filter(component("client-id", 0, "app")),
                filter(component("ip", 2, null)))) {
            steps.describe(filter, version);
            steps.describe(filter.setStrict(true), version);
        }
        quotas.entries().forEach(entry -> entry.ops().forEach(op -> op.setRemove(true)));
        steps.change(quotas, version);
        steps.change(quotas, version);
        steps.describe(filter(), version);
    }

    static void badInput(SecuritySteps steps, int version) {
        var partlyValid = entry(entity("user", "partly"), PRODUCE, 1e6);
        partlyValid.ops().add(new OpData().setKey(REQUESTS).setValue(-1));
        var keyTwice = entry(entity("user", "key-twice", "client-id", null), PRODUCE, 1e6);
        keyTwice.ops().add(new OpData().setKey(PRODUCE).setValue(2e6));
        var unknownRemoved = entry(entity("user", "removes"), "speed", 0);
        unknownRemoved.ops().get(0).setRemove(true);
        var request = alter(
                partlyValid,
                keyTwice,
                unknownRemoved,
                entry(entity("user", "twice"), PRODUCE, 1e6),
                entry(entity("user", "twice"), PRODUCE, 2e6),
                entry(entity(), PRODUCE, 1),
                entry(entity("planet", "a"), PRODUCE, 1),
                entry(entity("user", ""), PRODUCE, 1),
                entry(entity("ip", "192.0.2.1", "user", "a"), CONNECTIONS, 1),
                entry(entity("ip", "[1:2]"), CONNECTIONS, 1),
                entry(entity("ip", "192.0.2.2"), PRODUCE, 1),
                entry(entity("ip", "192.0.2.3"), CONNECTIONS, 3e9),
                entry(entity("ip", "192.0.2.4"), CONNECTIONS, 1.5),
                entry(entity("user", "a"), CONNECTIONS, 1),
                entry(entity("user", "b"), PRODUCE, 0),
                entry(entity("user", "c"), PRODUCE, 1.5),
                entry(entity("user", "d"), PRODUCE, 1e19),
                entry(entity("user", "e"), REQUESTS, Double.NaN),
                entry(entity("user", "f"), REQUESTS, Double.POSITIVE_INFINITY));
        steps.change(request, version);
        steps.change(alter(), version);
        for (var filter : List.of(
                filter(),
                filter(component("ip", 2, null), component("user", 2, null)),
                filter(component("user", 2, null), component("user", 2, null)),
                filter(component("", 2, null)),
                filter(component("planet", 2, null)),
                filter(component("user", 0, null)),
                filter(component("user", 1, "alice")),
                filter(component("user", 2, "alice")),
                filter(component("user", 7, null)))) {
            steps.describe(filter, version);
        }
        request.entries().forEach(entry -> entry.ops().forEach(op -> op.setRemove(true)));
        steps.change(request, version);
    }

    static List<EntityData> entity(String... typesAndNames) {
        return IntStream.range(0, typesAndNames.length / 2)
                .mapToObj(i ->
                        new EntityData().setEntityType(typesAndNames[2 * i]).setEntityName(typesAndNames[2 * i + 1]))
                .toList();
    }

    static EntryData entry(List<EntityData> entity, String key, double value) {
        var entry = new EntryData().setEntity(entity);
        entry.ops().add(new OpData().setKey(key).setValue(value));
        return entry;
    }

    static AlterClientQuotasRequestData alter(EntryData... entries) {
        return new AlterClientQuotasRequestData().setEntries(List.of(entries));
    }

    static ComponentData component(String type, int match, String name) {
        return new ComponentData()
                .setEntityType(type)
                .setMatchType((byte) match)
                .setMatch(name);
    }

    static DescribeClientQuotasRequestData filter(ComponentData... components) {
        return new DescribeClientQuotasRequestData().setComponents(List.of(components));
    }
}
