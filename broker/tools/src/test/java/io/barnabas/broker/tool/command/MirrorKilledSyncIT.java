package io.barnabas.broker.tool.command;

import java.lang.reflect.Proxy;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClusterChannel;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.tool.mirror.MirrorClusters;
import io.barnabas.broker.tool.mirror.TopicChoice;
import io.barnabas.broker.tool.mirror.check.NoOutput;
import io.barnabas.broker.tool.mirror.copy.MirrorSync;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** A sync dies between a change and its note, and the operator undoes that change before the next one. */
@Tag("long")
@Tag("suite-migration")
class MirrorKilledSyncIT extends OnMirrorPair {
    private static final String TIMEOUT = "consumer.session.timeout.ms";

    @Test
    void aRemovedTopicConfigStaysRemoved() {
        pair.mirror("sized", 1);
        assertStaysRemoved("topic sized", "max.message.bytes");
    }

    @Test
    void aRemovedGroupConfigStaysRemoved() {
        pair.mirror("read", 1);
        assertStaysRemoved("group ship", TIMEOUT);
    }

    @Test
    void aGroupConfigThatWasSetBackStays() {
        pair.mirror("reverted", 1);
        set(source, "group shop", TIMEOUT, "50001");
        target.done("mirror sync");
        set(source, "group shop", TIMEOUT, "50002");
        killASyncAfter(ApiKey.INCREMENTAL_ALTER_CONFIGS);
        set(target, "group shop", TIMEOUT, "50001");
        target.refuses("mirror sync", "--accept repeated-copies");
        target.done("mirror sync --accept repeated-copies:group:shop");
        target.shows("config show group shop", "50002");

        set(target, "group shop", TIMEOUT, "50001");
        target.shows("mirror sync", "keeps " + TIMEOUT + "=50001");
    }

    @Test
    void aRemovedQuotaStaysRemoved() throws Exception {
        pair.mirror("limited", 1);
        MirrorStagesIT.setQuota(source, "ann", 1e6);
        await().atMost(Running.PATIENCE).until(() -> hasQuotas(source));
        killASyncAfter(ApiKey.ALTER_CLIENT_QUOTAS);
        await().atMost(Running.PATIENCE).until(() -> hasQuotas(target));
        MirrorStagesIT.setQuota(target, "ann", null);
        assertConflict("user:ann");
        assertFalse(hasQuotas(target));
    }

    private static boolean hasQuotas(MirrorPair.End end) throws Exception {
        return !end.admin()
                .describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .isEmpty();
    }

    private void assertStaysRemoved(String resource, String key) {
        set(source, resource, key, "50001");
        killASyncAfter(ApiKey.INCREMENTAL_ALTER_CONFIGS);
        target.shows("config show " + resource, "50001");
        target.done("config unset " + resource + " " + key);
        assertConflict(resource.replace(' ', ':'));
        assertFalse(target.done("config show " + resource).contains("50001"));
    }

    private void assertConflict(String name) {
        target.refuses("mirror sync", "--accept repeated-copies");
        target.refuses("mirror cut-over --writers-stopped --producers-restarted", "--accept repeated-copies");
        target.done("mirror sync --accept conflicts:" + name);
        target.done("mirror sync --accept repeated-copies");
        target.done("mirror verify");
    }

    private static void set(MirrorPair.End end, String resource, String key, String value) {
        end.done("config set " + resource + " " + key + "=" + value);
        end.shows("config show " + resource, value);
    }

    private void killASyncAfter(ApiKey api) {
        var clock = new SystemClientClock(() -> false);
        try (var here = target.client();
                var there = source.client()) {
            var channel = (ClusterChannel) Proxy.newProxyInstance(
                    ClusterChannel.class.getClassLoader(),
                    new Class<?>[] {ClusterChannel.class},
                    (proxy, method, arguments) -> {
                        var answer = method.invoke(here.channel(), arguments);
                        if (arguments != null
                                && Stream.of(arguments)
                                        .anyMatch(sent ->
                                                sent instanceof ApiMessage request && request.apiKey() == api.id())) {
                            throw new CancellationException();
                        }
                        return answer;
                    });
            var dying = new Client(channel, clock, Client.Limits.patient(0, here.retryMs()));
            var sync = new MirrorSync(new MirrorClusters(dying, servers -> there.useClock(clock), new NoOutput()));
            assertThrows(CancellationException.class, () -> sync.all(TopicChoice.ALL));
        }
    }
}
