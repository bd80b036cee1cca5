package io.barnabas.broker.tool.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.config.BrokerConfig;
import io.barnabas.broker.config.QuorumVoter;
import io.barnabas.broker.tool.launch.CommandRefusedException;

/**
 * Compares the addresses in the file of a joining node with those that the cluster reports. It connects to none of
 * them. A host can have several names, so an address that the cluster does not report is only worth a warning.
 */
final class JoiningAddresses {
    private static final String VOTERS = "controller.quorum.voters";
    private static final String LOCALHOST = "localhost";
    private static final Set<String> LOOPBACK = Set.of(LOCALHOST, "127.0.0.1", "::1");

    private final BrokerConfig config;
    private final ClusterMembers members;
    private final Consumer<String> warnings;
    private final List<Known> brokers = new ArrayList<>();
    private final List<Known> controllers = new ArrayList<>();

    private record Known(int node, HostPort address) {}

    JoiningAddresses(BrokerConfig config, Client client, ClusterMembers members, Consumer<String> warnings) {
        this.config = config;
        this.members = members;
        this.warnings = warnings;
        members.brokers().forEach((id, text) -> Optional.ofNullable(HostPort.parse(text))
                .ifPresent(address -> brokers.add(new Known(id, address))));
        for (var node : client.cluster().quorum().nodes()) {
            node.listeners()
                    .forEach(listener ->
                            controllers.add(new Known(node.nodeId(), new HostPort(listener.host(), listener.port()))));
        }
    }

    void check() {
        checkAdvertised();
        if (config.quorumVoters().isEmpty()) {
            checkServers();
        } else {
            checkVoters();
        }
    }

    /** Another running broker, if possible one that the user has named. */
    Optional<Integer> brokerToAsk(List<HostPort> named) {
        return Stream.concat(named.stream().flatMap(address -> nodesAt(address, brokers)), members.ids().stream())
                .filter(id -> id != config.nodeId() && members.isUnfenced(id))
                .findFirst();
    }

    private void checkAdvertised() {
        var listeners = new ArrayList<>(config.advertisedListeners());
        listeners.addAll(
                config.advertisedControllerListeners().isEmpty()
                        ? config.controllerListeners()
                        : config.advertisedControllerListeners());
        for (var listener : listeners) {
            var address = new HostPort(listener.host(), listener.port());
            var others = Stream.concat(nodesAt(address, brokers), nodesAt(address, controllers))
                    .filter(id -> id != config.nodeId() && !listener.host().isEmpty() && listener.port() != 0)
                    .toList();
            // Each machine may have a listener for its own programs, with the same port.
            boolean isForOthers = !host(address).equals(LOCALHOST)
                    || listener.name().equals(config.interBrokerListenerName())
                    || config.controllerListenerNames().contains(listener.name());
            for (int other : others) {
                var sentence = "The listener " + listener.name() + " advertises " + address
                        + ", which is the address of node " + other + ". Give this node its own in listeners and"
                        + " advertised.listeners.";
                if (isForOthers && (members.isUnfenced(other) || members.isLiveVoter(other))) {
                    throw new CommandRefusedException(sentence);
                }
                warnings.accept(sentence);
            }
        }
    }

    private void checkServers() {
        var servers = config.quorumBootstrapServers();
        checkNotForClients(LocalVoters.SERVERS, servers);
        if (!controllers.isEmpty()
                && servers.stream()
                        .flatMap(server -> nodesAt(server, controllers))
                        .findAny()
                        .isEmpty()) {
            warnings.accept(LocalVoters.SERVERS + " names none of the controllers" + whereControllersAre()
                    + ". The node can join only if one of its addresses leads to them.");
        }
    }

    private void checkVoters() {
        Map<Integer, HostPort> voters = config.quorumVoters().stream()
                .collect(Collectors.toMap(
                        QuorumVoter::id, voter -> new HostPort(voter.host(), voter.port()), (first, again) -> first));
        checkNotForClients(VOTERS, List.copyOf(voters.values()));
        boolean hasOtherAddress = controllers.stream()
                .map(Known::node)
                .filter(voters::containsKey)
                .anyMatch(id -> nodesAt(voters.get(id), controllers).noneMatch(id::equals));
        if (hasOtherAddress || !voters.keySet().equals(members.voters().keySet())) {
            var actual = controllers.isEmpty()
                    ? NodeChangeReport.ids(members.voters().keySet())
                    : controllers.stream()
                            .map(known -> known.node() + "@" + known.address())
                            .collect(Collectors.joining(","));
            warnings.accept(VOTERS + " is " + String.join(",", config.list(VOTERS)) + ", but the cluster has " + actual
                    + ". The node may not find the active controller.");
        }
    }

    private void checkNotForClients(String key, List<HostPort> addresses) {
        var sentences = addresses.stream()
                .flatMap(address -> nodesAt(address, brokers)
                        .limit(1)
                        .map(id -> key + " names " + address + ", which is for the clients of broker " + id
                                + ". It needs the addresses of the controllers" + whereControllersAre() + "."))
                .toList();
        if (!sentences.isEmpty() && sentences.size() == addresses.size()) {
            throw new CommandRefusedException(sentences.get(0));
        }
        sentences.forEach(warnings);
    }

    private String whereControllersAre() {
        return controllers.isEmpty()
                ? ""
                : controllers.stream()
                        .map(known -> known.address().toString())
                        .collect(Collectors.joining(",", ", which are at ", ""));
    }

    private static Stream<Integer> nodesAt(HostPort address, List<Known> nodes) {
        return nodes.stream()
                .filter(known -> known.address().port() == address.port()
                        && host(known.address()).equals(host(address)))
                .map(Known::node);
    }

    private static String host(HostPort address) {
        var host = address.host().toLowerCase(Locale.ROOT);
        return LOOPBACK.contains(host) ? LOCALHOST : host;
    }
}
