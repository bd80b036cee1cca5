package io.barnabas.broker.simulation.machines;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

import io.barnabas.broker.client.InMemoryChannel;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.security.ClientMechanism;
import io.barnabas.broker.simulation.Site;
import io.barnabas.protocol.ApiException;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.message.ApiKey;
import io.barnabas.protocol.wire.ApiMessage;

/** Connects the real client of a command to a simulated cluster. */
public final class SimulatedClusterChannel implements InMemoryChannel {

    private final SimulatedTime time;
    private final CommandProcess process;
    private final Supplier<Site> site;
    /** The node that gets the requests for any broker, as long as it answers. */
    private int usualNode;

    /** @param site where the addresses lead now */
    public SimulatedClusterChannel(SimulatedTime time, CommandProcess process, Supplier<Site> site) {
        this.time = time;
        this.process = process;
        this.site = site;
        usualNode = site.get().anyNode();
    }

    @Override
    public int anyNode() {
        var serving = site.get().machines().stream()
                .filter(machine -> machine.node().isServing())
                .map(SimulatedMachine::nodeId)
                .toList();
        if (serving.isEmpty()) {
            throw new ApiException(ErrorCode.BROKER_NOT_AVAILABLE, "No broker of " + site.get() + " answers.");
        }
        if (!serving.contains(usualNode)) {
            usualNode = serving.get(time.events().random().nextInt(serving.size()));
        }
        return usualNode;
    }

    @Override
    public List<ErrorCode> logIn(Optional<HostPort> listener, List<? extends ClientMechanism> logins) {
        process.pause(1);
        boolean isDown = site.get().machines().stream()
                .noneMatch(machine -> machine.node().isServing());
        if (isDown) {
            return Collections.nCopies(logins.size(), ErrorCode.NETWORK_EXCEPTION);
        }
        var node = site.get().cluster.machine(anyNode()).node();
        return logins.stream()
                .map(login ->
                        SimulatedLogins.succeeds(node, login) ? ErrorCode.NONE : ErrorCode.SASL_AUTHENTICATION_FAILED)
                .toList();
    }

    @Override
    public ApiMessage answer(int nodeId, ApiMessage request) {
        return sendAll(Map.of(nodeId, request)).get(nodeId);
    }

    @Override
    public Map<Integer, ApiMessage> sendAll(Map<Integer, ? extends ApiMessage> requests) {
        var asked = site.get();
        var responses = new TreeMap<Integer, ApiMessage>();
        new TreeMap<>(requests).forEach((node, request) -> {
            int version = ApiKey.of(request.apiKey()).orElseThrow().highestVersion();
            process.send(request, () -> asked.send(node, request, version, response -> responses.put(node, response)));
        });
        time.await(asked + " answers a command", () -> responses.size() == requests.size());
        responses.values().removeIf(Objects::isNull);
        return responses;
    }
}
