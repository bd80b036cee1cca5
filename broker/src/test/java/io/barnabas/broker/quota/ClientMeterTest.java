package io.barnabas.broker.quota;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;

import io.barnabas.broker.request.Authorizer;
import io.barnabas.broker.request.ClientPrincipal;
import io.barnabas.broker.request.Connection;
import io.barnabas.broker.request.RequestContext;
import io.barnabas.broker.testing.CapturedLog;
import io.barnabas.metadata.image.QuotaEntity;
import io.barnabas.protocol.message.ApiKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.barnabas.broker.quota.HandRunQuotas.client;
import static io.barnabas.broker.quota.HandRunQuotas.user;
import static io.barnabas.metadata.image.QuotaEntity.ofUserAndClient;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClientMeterTest {
    private static final String PRODUCE = QuotaType.PRODUCE.key();
    /** The highest precedence comes first. */
    private static final List<QuotaEntity> ENTITIES = List.of(
            ofUserAndClient("alice", "app"),
            ofUserAndClient("alice", null),
            user("alice"),
            ofUserAndClient(null, "app"),
            ofUserAndClient(null, null),
            user(null),
            client("app"),
            client(null));

    private HandRunQuotas node = new HandRunQuotas(Map.of());

    @Test
    void theMostSpecificQuotaApplies() {
        for (int rank = 0; rank < ENTITIES.size(); rank++) {
            node.set(ENTITIES.get(rank), PRODUCE, rank + 1);
        }
        for (int rank = 0; rank < ENTITIES.size(); rank++) {
            assertEquals(rank + 1, produce("alice", "app", 1_000).limit());
            node.remove(ENTITIES.get(rank), PRODUCE);
        }
        assertNull(node.quotas.clients());
    }

    @ParameterizedTest
    @CsvSource({
        "0, false, false", "1, false, false", "2, true, false", "3, false, false",
        "4, false, false", "5, true, false", "6, false, true", "7, false, true"
    })
    void whoSharesAQuota(int rank, boolean otherClientIds, boolean otherUsers) {
        node.set(ENTITIES.get(rank), PRODUCE, 100);
        assertEquals(10_000, produce("alice", "app", 2_000).ms());
        assertEquals(otherClientIds, produce("alice", "other", 1) != null);
        assertEquals(otherUsers, produce("bob", "app", 1) != null);
    }

    @Test
    void aClientWithoutAnIdHasOnlyTheQuotaOfItsUser() {
        node.set(client(null), PRODUCE, 1);
        node.set(ofUserAndClient("alice", null), PRODUCE, 1);
        assertNull(produce("alice", "", 1_000));
        node.set(user(null), PRODUCE, 2);
        assertEquals(2, produce("alice", "", 1_000).limit());
    }

    @Test
    void theWindowsComeFromTheConfiguration() {
        node = new HandRunQuotas(Map.of(
                "quota.window.num", "3",
                "quota.window.size.seconds", "2",
                "controller.quota.window.num", "5",
                "controller.quota.window.size.seconds", "4"));
        for (var type : QuotaType.values()) {
            node.set(user(null), type.key(), 10);
        }
        assertEquals(6_000, produce("alice", "app", 100).ms());
        assertEquals(40, meter().maxFetchBytes(request(ApiKey.FETCH, 12)));
        assertEquals(
                2_000,
                meter().worked(request(ApiKey.METADATA, 12), 60_000_000_000L).ms());
        var mutations = meter().mutations(request(ApiKey.CREATE_TOPICS, 5));
        mutations.take(210);
        assertEquals(1_000, mutations.throttleMs());
    }

    @Test
    void aHundredPercentAreOneThread() {
        node.set(user(null), QuotaType.REQUEST.key(), 50);
        assertNull(meter().worked(request(ApiKey.METADATA, 12), 4_999_000_000L));
        assertEquals(
                400, meter().worked(request(ApiKey.METADATA, 12), 201_000_000).ms());
    }

    @Test
    void aResponseOverTheQuotaIsNotCounted() {
        node.set(user(null), QuotaType.FETCH.key(), 100);
        var fetch = request(ApiKey.FETCH, 12);
        assertEquals(0, meter().fetchThrottleMs(fetch, () -> 900));
        assertEquals(8_000, meter().fetchThrottleMs(fetch, () -> 900));
        assertEquals(0, meter().fetchThrottleMs(fetch, () -> 100));
    }

    @ParameterizedTest
    @CsvSource({"CREATE_TOPICS, 6", "CREATE_PARTITIONS, 3", "DELETE_TOPICS, 5"})
    void onlyClientsThatKnowTheErrorAreRefusedMutations(ApiKey api, int firstVersionWithError) {
        node.set(user(null), QuotaType.MUTATION.key(), 1);
        var strict = meter().mutations(request(api, firstVersionWithError));
        assertTrue(strict.take(15));
        assertEquals(0, strict.throttleMs());
        assertFalse(strict.take(1));
        node.pass(1_000);
        assertEquals(3_000, strict.throttleMs());

        var lenient = meter().mutations(request(api, firstVersionWithError - 1));
        assertTrue(lenient.take(2));
        assertEquals(5_000, lenient.throttleMs());
        node.pass(5_000);
        assertTrue(meter().mutations(request(api, firstVersionWithError)).take(1));
    }

    @ParameterizedTest
    @CsvSource({"2, PRODUCE", "11, PRODUCE", "2, FETCH", "11, FETCH"})
    void aClientThatGoesAsFastAsItMayGetsItsQuota(String windows, QuotaType type) {
        node = new HandRunQuotas(Map.of("quota.window.num", windows));
        node.set(user(null), type.key(), 100_000);
        int bytes = 5_000;
        long passed = 0;
        for (long ms = 0; ms < 600_000; ) {
            long pauseMs;
            if (type == QuotaType.FETCH) {
                pauseMs = meter().fetchThrottleMs(request(ApiKey.FETCH, 12), () -> bytes);
                passed += pauseMs == 0 ? bytes : 0;
            } else {
                var pause = produce("alice", "app", bytes);
                pauseMs = pause == null ? 0 : pause.ms();
                passed += bytes;
            }
            node.pass(pauseMs + 1);
            ms += pauseMs + 1;
        }
        assertEquals(100_000, passed / 600.0, 5_000);
    }

    @Test
    void theLongestPauseFitsIntoTheResponse() {
        node.set(user(null), PRODUCE, 1);
        assertEquals(Integer.MAX_VALUE, produce("alice", "app", 100 << 20).ms());
    }

    @Test
    void inventedClientIdsTakeBoundedMemoryAndPushOutNoUser() {
        var pots = new QuotaUsages(QuotaType.PRODUCE, new QuotaWindows(11, 1_000), () -> 0);
        pots.use(Map.of(user("alice"), Map.of(PRODUCE, 1.0), client(null), Map.of(PRODUCE, 1.0)));
        pots.share("alice", "app").pot().add(100, 1);
        for (int id = 0; id < 2 * RecentlyUsed.MAX_KEYS; id++) {
            pots.share("bob", "app-" + id);
        }
        assertEquals(RecentlyUsed.MAX_KEYS + 1, pots.size());
        assertEquals(90_000, pots.share("alice", "app").pot().excessMs(1));
    }

    @Test
    void aVeryLongPauseIsLoggedButDoesNotFillTheLog() {
        node.set(user(null), PRODUCE, 1_000);
        try (var log = CapturedLog.of(ThrottleReport.class.getName())) {
            meter().throttled(produce("bob", "app", 50_000));
            meter().throttled(produce("alice", "a\npp", 16_000_000));
            meter().throttled(produce("alice", "a\npp", 1));

            assertEquals(1, log.lines().size());
            var line = log.lines().get(0);
            assertTrue(
                    line.contains("\"a?pp\" of the user \"alice\" must pause for 15990 s because of"
                            + " producer_byte_rate=1000."),
                    line);
            assertTrue(line.contains("restart the client"), line);
        }
        var throttled = node.telemetry.counter("barnabas_quota_throttled_requests_total", "", "quota", PRODUCE);
        assertEquals(3, throttled.sum());
    }

    @Test
    void aBatchThatNeverFitsIsLogged() {
        node.set(user(null), QuotaType.FETCH.key(), 1_000);
        try (var log = CapturedLog.of(ThrottleReport.class.getName())) {
            assertEquals(10_000, meter().fetchThrottleMs(request(ApiKey.FETCH, 12), () -> 20_000));
            assertEquals(1, log.lines("gets no records").size());
        }
    }

    @Test
    void aCallbackThatIsNotEnforcedLeavesClientsWithoutQuotas() {
        node.set(user(null), PRODUCE, 1);
        assertNotNull(meter());
        node = new HandRunQuotas(Map.of(
                "client.quota.callback.class", "com.example.Quotas", "allow.unenforced.security.settings", "true"));
        node.set(user(null), PRODUCE, 1);
        assertNull(meter());
    }

    private ClientMeter meter() {
        return node.quotas.clients();
    }

    private ThrottleTime produce(String user, String clientId, int bytes) {
        return meter().produced(request(user, clientId, ApiKey.PRODUCE, 9), bytes);
    }

    private static RequestContext request(ApiKey api, int version) {
        return request("alice", "app", api, version);
    }

    private static RequestContext request(String user, String clientId, ApiKey api, int version) {
        var connection =
                new Connection(1, "EXTERNAL", InetAddress.getLoopbackAddress(), Runnable::run, Authorizer.ALLOW_ALL);
        connection.authenticatedAs(ClientPrincipal.user(user, ClientPrincipal.Proof.CREDENTIALS));
        return new RequestContext(connection, api, (short) version, 1, clientId);
    }
}
