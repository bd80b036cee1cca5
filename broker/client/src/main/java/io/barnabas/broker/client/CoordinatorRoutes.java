package io.barnabas.broker.client;

import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.FindCoordinatorRequest;
import io.barnabas.protocol.message.FindCoordinatorResponse;

/** Finds the coordinators of groups, or of transactional ids. */
public final class CoordinatorRoutes implements AdminDriver.KeyRoutes<String> {
    static final int GROUPS_AT_ONCE = 200;

    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;

    private final Client client;
    private final byte keyType;
    private final SortedMap<String, Integer> nodes = new TreeMap<>();

    CoordinatorRoutes(Client client) {
        this(client, GROUP);
    }

    private CoordinatorRoutes(Client client, byte keyType) {
        this.client = client;
        this.keyType = keyType;
    }

    public static CoordinatorRoutes ofTransactions(Client client) {
        return new CoordinatorRoutes(client, TRANSACTION);
    }

    /** Saves the look-up for a group that a broker has listed. */
    public void learn(String group, int broker) {
        nodes.put(group, broker);
    }

    @Override
    public AdminResults<String, Integer> find(Collection<String> groups) {
        var found = new AdminResults<>(nodes, new TreeMap<>());
        var unknown = groups.stream().filter(group -> !nodes.containsKey(group)).toList();
        for (var some : RequestPortions.of(unknown, GROUPS_AT_ONCE)) {
            FindCoordinatorResponse response =
                    client.ask(new FindCoordinatorRequest().keyType(keyType).coordinatorKeys(some));
            response.coordinators().forEach(one -> found.put(one.key(), one.errorCode(), one.nodeId()));
        }
        return found;
    }

    @Override
    public void doubt(String group) {
        nodes.remove(group);
    }

    /** If a coordinator does not know a topic, looking for it again does not help. */
    @Override
    public boolean isWorthRetrying(String group, ErrorCode error) {
        return error == ErrorCode.CONCURRENT_TRANSACTIONS
                || (ErrorCategories.isTemporary(error) && !ErrorCategories.isAboutLeaders(error));
    }
}
