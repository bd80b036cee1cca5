package io.barnabas.broker.simulation;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.ClientClock;
import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.HostPort;
import io.barnabas.broker.client.InMemoryChannel;
import io.barnabas.broker.client.security.ClientSecurity;
import io.barnabas.protocol.wire.ApiMessage;

/** Lets a whole command line run against a simulated cluster, on the thread and in the time of the simulation. */
final class SimulatedPlatform extends ClientPlatform {
    private final SimulatedTime time;
    private final CommandProcess process;
    private final Site site;

    SimulatedPlatform(SimulatedTime time, CommandProcess process, Site site) {
        this.time = time;
        this.process = process;
        this.site = site;
    }

    /** A client with one address talks to that node, as the questions of {@code cluster status} need. */
    @Override
    public Client connect(List<HostPort> bootstrap, String clientId, Client.Limits limits, ClientSecurity security) {
        var cluster = new SimulatedClusterChannel(time, process, () -> site);
        InMemoryChannel throughOneNode = new InMemoryChannel() {
            @Override
            public int anyNode() {
                return Integer.parseInt(bootstrap.get(0).host().replace("broker", ""));
            }

            @Override
            public ApiMessage answer(int nodeId, ApiMessage request) {
                return cluster.answer(nodeId, request);
            }
        };
        return new Client(bootstrap.size() == 1 ? throughOneNode : cluster, process, limits);
    }

    @Override
    public ClientClock clock(BooleanSupplier interrupted) {
        return process;
    }

    @Override
    public <T> CompletableFuture<T> meanwhile(Supplier<T> question) {
        return CompletableFuture.completedFuture(question.get());
    }
}
