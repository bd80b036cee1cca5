package io.barnabas.broker.client;

import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.HostPort;
import io.barnabas.broker.client.connection.LinkSelector;
import io.barnabas.broker.client.connection.SystemClientClock;
import io.barnabas.broker.client.connection.TcpLinkSelector;
import io.barnabas.broker.client.security.ClientSecurity;

/** The network, time, randomness and threads of a command. These are the machine's; a simulation overrides them. */
public class ClientPlatform {
    public static final ClientPlatform SYSTEM = new ClientPlatform();

    protected ClientPlatform() {}

    public Client connect(List<HostPort> bootstrap, String clientId, Client.Limits limits, ClientSecurity security) {
        return new Client(bootstrap, clientId, limits, security, this);
    }

    /** A clock whose pauses end early once the condition holds. */
    public ClientClock clock(BooleanSupplier interrupted) {
        return new SystemClientClock(interrupted);
    }

    /** The clock of a client, which lets {@code idle} advance its connections during a pause. */
    protected ClientClock clock(BooleanSupplier interrupted, IntConsumer idle) {
        return new SystemClientClock(interrupted, idle);
    }

    protected LinkSelector links(ClientClock clock) {
        return new TcpLinkSelector(clock);
    }

    public Random random() {
        return ThreadLocalRandom.current();
    }

    public UUID uniqueId() {
        return UUID.randomUUID();
    }

    /** Takes what another thread hands over, such as input; null if nothing comes in time. */
    public <T> T receive(BlockingQueue<T> queue, int maxWaitMs) throws InterruptedException {
        return queue.poll(maxWaitMs, TimeUnit.MILLISECONDS);
    }

    /** Runs a question, which needs a client of its own, beside the caller. */
    public <T> CompletableFuture<T> meanwhile(Supplier<T> question) {
        return CompletableFuture.supplyAsync(question, task -> new Thread(task, "question").start());
    }
}
