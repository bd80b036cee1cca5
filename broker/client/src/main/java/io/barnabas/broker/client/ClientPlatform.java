package io.barnabas.broker.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.barnabas.broker.client.security.ClientSecurity;

/** The network, the time and the threads of a command. These are the machine's; a simulation overrides them. */
public class ClientPlatform {
    public static final ClientPlatform SYSTEM = new ClientPlatform();

    protected ClientPlatform() {}

    public Client connect(List<HostPort> bootstrap, String clientId, Client.Limits limits, ClientSecurity security) {
        return new Client(bootstrap, clientId, limits, security);
    }

    /** A clock whose pauses end early once the condition holds. */
    public ClientClock clock(BooleanSupplier interrupted) {
        return new SystemClientClock(interrupted);
    }

    /** Runs a question, which needs a client of its own, beside the caller. */
    public <T> CompletableFuture<T> meanwhile(Supplier<T> question) {
        return CompletableFuture.supplyAsync(question, task -> new Thread(task, "question").start());
    }
}
