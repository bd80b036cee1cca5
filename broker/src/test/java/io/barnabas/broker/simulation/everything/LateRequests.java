package io.barnabas.broker.simulation.everything;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

import io.barnabas.broker.simulation.machines.ClientConnection;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.WorkWatcher;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.EndTxnRequest;
import io.barnabas.protocol.message.TxnOffsetCommitRequest;
import io.barnabas.protocol.message.WriteTxnMarkersRequest;
import io.barnabas.protocol.wire.ApiMessage;

/** Holds a request back in the network, so that it arrives after its sender has given up and has sent it again. */
public final class LateRequests implements WorkWatcher {
    public static final long MAX_MS = 5_000;

    private static final int VERSION_WITH_OWN_EPOCH = 5;

    private static final int TRANSACTIONS_WITH_OWN_EPOCH = 2;

    private static final List<ApiKey> OF_ALL = List.of(
            ApiKey.PRODUCE,
            ApiKey.PRODUCE,
            ApiKey.FETCH,
            ApiKey.ALTER_PARTITION,
            ApiKey.ALTER_PARTITION,
            ApiKey.BROKER_HEARTBEAT,
            ApiKey.BROKER_REGISTRATION);

    private final EventQueue events;
    private final Recipe recipe;
    private final Set<ApiKey> waiting = EnumSet.noneOf(ApiKey.class);

    LateRequests(EventQueue events, Recipe recipe) {
        this.events = events;
        this.recipe = recipe;
    }

    void plan() {
        var apis = new ArrayList<>(OF_ALL);
        if (recipe.has(Ingredient.TRANSACTIONS)) {
            apis.addAll(List.of(
                    ApiKey.INIT_PRODUCER_ID,
                    ApiKey.ADD_PARTITIONS_TO_TXN,
                    ApiKey.TXN_OFFSET_COMMIT,
                    ApiKey.END_TXN,
                    ApiKey.WRITE_TXN_MARKERS));
        }
        if (GroupLoad.isIn(recipe)) {
            apis.add(ApiKey.OFFSET_COMMIT);
        }
        if (recipe.has(Ingredient.SHARE_GROUPS)) {
            apis.addAll(List.of(ApiKey.SHARE_ACKNOWLEDGE, ApiKey.WRITE_SHARE_GROUP_STATE));
        }
        recipe.plan(Ingredient.LATE_REQUESTS, 10 * recipe.intensity(), () -> waiting.add(events.oneOf(apis)));
        recipe.later(recipe.busyMs(), waiting::clear);
    }

    @Override
    public void request(ClientConnection connection, ApiMessage request, int version) {
        var api = WorkWatcher.apiOf(request);
        if (!isAmbiguous(request, version) && waiting.remove(api)) {
            long delayMs = events.between(100, events.chance(0.5) ? MAX_MS / 5 : MAX_MS);
            events.log(
                    "network: " + api + " to node " + connection.server().nodeId() + " is late by " + delayMs + " ms");
            recipe.arose(Ingredient.LATE_REQUESTS);
            connection.arriveLate(delayMs);
            recipe.later(delayMs, () -> {});
        }
    }

    /**
     * Before KIP-890, all transactions of a producer have one epoch. No broker can then tell a late request from one of
     * the next transaction.
     */
    private static boolean isAmbiguous(ApiMessage request, int version) {
        return request instanceof WriteTxnMarkersRequest write
                ? write.markers().stream().anyMatch(marker -> marker.transactionVersion() < TRANSACTIONS_WITH_OWN_EPOCH)
                : (request instanceof EndTxnRequest || request instanceof TxnOffsetCommitRequest)
                        && version < VERSION_WITH_OWN_EPOCH;
    }
}
