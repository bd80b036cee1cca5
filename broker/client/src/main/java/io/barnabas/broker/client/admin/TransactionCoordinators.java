package io.barnabas.broker.client.admin;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.barnabas.broker.client.AdminDriver;
import io.barnabas.broker.client.AdminResults;
import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ConfigAdmin;
import io.barnabas.broker.client.CoordinatorRoutes;
import io.barnabas.broker.client.TopicLayout;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.acl.AclOperation;
import io.barnabas.protocol.acl.AclPermission;
import io.barnabas.protocol.acl.AclResourceType;
import io.barnabas.protocol.acl.AclRules;
import io.barnabas.protocol.acl.PatternType;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.message.DescribeAclsRequest;
import io.barnabas.protocol.message.DescribeAclsResponse;
import io.barnabas.protocol.message.DescribeTransactionsRequest;
import io.barnabas.protocol.message.DescribeTransactionsResponse;
import io.barnabas.protocol.message.DescribeTransactionsResponse.TransactionState;
import io.barnabas.protocol.message.ListTransactionsRequest;
import io.barnabas.protocol.message.ListTransactionsResponse;
import io.barnabas.protocol.message.MetadataResponse;

/** Asks all transaction coordinators what is open, and finds out whether their answers can be complete. */
final class TransactionCoordinators {
    static final String ONGOING = "Ongoing";

    private static final List<String> OPEN = List.of(ONGOING, "PrepareCommit", "PrepareAbort", "PrepareEpochFence");
    private static final List<String> STATE_TOPIC = List.of("__transaction_state");
    private static final String UNUSED_ID = "barnabas-no-such-transaction";
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String NEEDS_RIGHTS =
            "To tell whether a transaction hangs, your user needs DESCRIBE on the cluster, on all"
                    + " transactional ids and on the topic __transaction_state.";
    private static final int IDS_AT_ONCE = 200;

    private final Client client;
    private final List<Integer> brokers;
    private final Set<Placement> placements = new HashSet<>();
    private final List<String> failures = new ArrayList<>();

    /** The coordinators as one broker sees them, by partition of the state topic. */
    private record Placement(ErrorCode error, List<Integer> leaders, List<Integer> epochs) {}

    /**
     * What the coordinators say about a producer.
     *
     * @param doubt why they may know more
     */
    record ProducerLookup(Optional<TransactionState> state, Optional<String> doubt) {
        boolean claims(TopicPartition partition) {
            return state.filter(known -> OPEN.contains(known.transactionState())).stream()
                    .flatMap(known -> known.topics().stream())
                    .anyMatch(topic -> topic.topic().equals(partition.topic())
                            && topic.partitions().contains(partition.partition()));
        }
    }

    TransactionCoordinators(Client client) {
        this.client = client;
        brokers = client.brokerIds();
    }

    List<TransactionState> listOpen() {
        return list(new ListTransactionsRequest().stateFilters(OPEN)).stream()
                .filter(state -> OPEN.contains(state.transactionState()))
                .toList();
    }

    private Collection<TransactionState> list(ListTransactionsRequest request) {
        if (!client.supports(ApiKey.LIST_TRANSACTIONS, 0)) {
            failures.add("The brokers are too old to list transactions.");
            return List.of();
        }
        Map<Integer, ListTransactionsResponse> lists = client.askEach(readPlacements(), id -> request);
        var routes = CoordinatorRoutes.ofTransactions(client);
        var ids = new TreeSet<String>();
        for (int broker : brokers) {
            var list = lists.get(broker);
            if (list == null || list.errorCode() != ErrorCode.NONE.code()) {
                failures.add("Broker " + broker + " does not list its transactions"
                        + (list == null
                                ? "."
                                : ": " + ErrorCode.of(list.errorCode()).message()));
                continue;
            }
            for (var listed : list.transactionStates()) {
                routes.learn(listed.transactionalId(), broker);
                ids.add(listed.transactionalId());
            }
        }
        var described = describe(ids, routes);
        described.failed().values().stream()
                .distinct()
                .forEach(error -> failures.add("Some transactions cannot be described: " + error.message()));
        return described.found().values();
    }

    private AdminResults<String, TransactionState> describe(Collection<String> ids, CoordinatorRoutes routes) {
        return new AdminDriver<>(client, routes)
                .<TransactionState, DescribeTransactionsResponse>run(
                        ids,
                        IDS_AT_ONCE,
                        0,
                        some -> new DescribeTransactionsRequest().transactionalIds(some),
                        (asked, response, results) -> response.transactionStates()
                                .forEach(state -> results.put(state.transactionalId(), state.errorCode(), state)));
    }

    List<String> failures() {
        return failures;
    }

    /**
     * Looks up the transactional ids of producers, also of idle ones. Brokers leave out without an error what the user
     * may not describe, and what they have just lost or not yet got.
     */
    Map<Long, ProducerLookup> lookUp(List<Long> producerIds) {
        Map<Long, TransactionState> visible = new HashMap<>();
        if (failures.isEmpty()) {
            list(new ListTransactionsRequest().producerIdFilters(producerIds))
                    .forEach(state -> visible.put(state.producerId(), state));
        }
        var coordinated = failures.isEmpty()
                ? client.reports().coordinatedProducers(brokers, producerIds)
                : Optional.<List<Long>>empty();
        var doubt = doubt(coordinated.isPresent());
        Map<Long, ProducerLookup> lookups = new HashMap<>();
        for (long id : producerIds) {
            boolean isHidden =
                    !visible.containsKey(id) && coordinated.orElse(List.of()).contains(id);
            lookups.put(
                    id,
                    new ProducerLookup(
                            Optional.ofNullable(visible.get(id)), isHidden ? Optional.of(NEEDS_RIGHTS) : doubt));
        }
        return lookups;
    }

    private Optional<String> doubt(boolean hiddenIdsAreReported) {
        if (!failures.isEmpty()) {
            return Optional.of(failures.get(0));
        }
        boolean allAgree = readPlacements().size() == brokers.size() && placements.size() == 1;
        if (!allAgree || !brokers.containsAll(placements.iterator().next().leaders())) {
            return Optional.of("Some transaction coordinators are away or moving.");
        }
        if (placements.iterator().next().error() == ErrorCode.TOPIC_AUTHORIZATION_FAILED
                || (!hiddenIdsAreReported && mayHideIds())) {
            return Optional.of(NEEDS_RIGHTS);
        }
        return hiddenIdsAreReported || onlyAclsDecide()
                ? Optional.empty()
                : Optional.of("Some brokers do not report hidden transactional ids. They have an authorizer plugin,"
                        + " or your user needs DESCRIBE_CONFIGS on the cluster to rule that out.");
    }

    private boolean onlyAclsDecide() {
        var classes = ConfigAdmin.valuesIn(
                        client.configs().ofBrokers(brokers, AUTHORIZER).values(), AUTHORIZER)
                .values();
        return classes.size() == brokers.size()
                && classes.stream()
                        .allMatch(name -> name == null || name.isEmpty() || AclRules.KAFKA_AUTHORIZERS.contains(name));
    }

    /** Returns the brokers that have answered. */
    private Set<Integer> readPlacements() {
        Map<Integer, MetadataResponse> views =
                client.askEach(brokers, id -> Client.metadataRequest(STATE_TOPIC, false));
        for (var view : views.values()) {
            var layout = new TopicLayout(view.topics().get(0));
            placements.add(new Placement(
                    layout.error(),
                    IntStream.range(0, layout.partitions())
                            .mapToObj(layout::leader)
                            .toList(),
                    IntStream.range(0, layout.partitions())
                            .mapToObj(layout::leaderEpoch)
                            .toList()));
        }
        return views.keySet();
    }

    /** Tries an id that no ACL names, and one for each name and prefix in the ACLs. Any broker checks the right. */
    private boolean mayHideIds() {
        DescribeAclsResponse acls = client.ask(new DescribeAclsRequest()
                .resourceTypeFilter(AclResourceType.TRANSACTIONAL_ID.code())
                .resourceNameFilter(null)
                .patternTypeFilter(PatternType.ANY.code())
                .principalFilter(null)
                .hostFilter(null)
                .operation(AclOperation.ANY.code())
                .permissionType(AclPermission.ANY.code()));
        if (acls.errorCode() != ErrorCode.NONE.code()) {
            return acls.errorCode() != ErrorCode.SECURITY_DISABLED.code();
        }
        var ids = new TreeSet<>(Set.of(UNUSED_ID));
        acls.resources()
                .forEach(named -> ids.add(
                        named.resourceName() + (named.patternType() == PatternType.PREFIXED.code() ? UNUSED_ID : "")));
        var routes = CoordinatorRoutes.ofTransactions(client);
        ids.forEach(id -> routes.learn(id, brokers.get(0)));
        var errors = describe(ids, routes).failed();
        return errors.containsValue(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
                || errors.containsValue(ErrorCode.NETWORK_EXCEPTION);
    }
}
