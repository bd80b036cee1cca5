package io.barnabas.broker.simulation.machines;

import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import io.barnabas.broker.client.ClientPlatform;
import io.barnabas.broker.client.connection.ClientClock;
import io.barnabas.broker.client.connection.LinkSelector;
import io.barnabas.broker.simulation.Site;

/** Lets a whole command line run against a simulated cluster, on the thread and in the time of the simulation. */
public final class SimulatedPlatform extends ClientPlatform {
    private final SimulatedTime time;
    private final CommandProcess process;
    private final Site site;

    public SimulatedPlatform(SimulatedTime time, CommandProcess process, Site site) {
        this.time = time;
        this.process = process;
        this.site = site;
    }

    @Override
    protected LinkSelector links(ClientClock clock) {
        return new SimulatedLinks(time, process, site.cluster);
    }

    @Override
    public Random random() {
        return time.events().random();
    }

    @Override
    public UUID uniqueId() {
        return new UUID(random().nextLong(), random().nextLong());
    }

    /** Simulated time stands still until the other thread has delivered, so its speed cannot change a run. */
    @Override
    public <T> T receive(BlockingQueue<T> queue, int maxWaitMs) throws InterruptedException {
        return queue.take();
    }

    @Override
    protected ClientClock clock(BooleanSupplier interrupted, IntConsumer idle) {
        return process;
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
