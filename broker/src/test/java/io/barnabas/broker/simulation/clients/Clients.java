package io.barnabas.broker.simulation.clients;

import java.util.ArrayList;
import java.util.List;

/** The clients of one run that must get their work done. */
public final class Clients {
    private final List<SimulatedClient> working = new ArrayList<>();
    private int names;

    public String name(String kind) {
        return kind + ++names;
    }

    public void begin(SimulatedClient client) {
        working.add(client);
        client.stepWithin(100);
    }

    public boolean areDone() {
        working.removeIf(SimulatedClient::isDone);
        return working.isEmpty();
    }

    @Override
    public String toString() {
        return working.toString();
    }
}
