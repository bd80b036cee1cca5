package io.barnabas.broker.tool.balance;

import java.util.Set;

import io.barnabas.broker.client.Client;
import io.barnabas.broker.client.balance.Planner;
import io.barnabas.broker.tool.terminal.Streams;

/** {@code barnabas cluster balance}. */
public final class Balance {
    static final Job JOB = new Job("cluster balance", Set.of(), Planner::balance);

    private Balance() {}

    /** Returns the exit code. */
    public static int run(Client client, Streams streams, MoveOptions options, boolean cancel) {
        var mover = new Mover(client, streams, options);
        return (cancel ? mover.cancel() : mover.run(JOB)).exitCode();
    }
}
