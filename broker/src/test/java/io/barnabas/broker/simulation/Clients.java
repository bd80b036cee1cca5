package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.List;

/** The clients of one run that must get their work done. */
final class Clients {
    private final List<SimulatedClient> working = new ArrayList<>();
    private int names;

    String name(String kind) {
        return kind + ++names;
    }

    void begin(SimulatedClient client) {
        working.add(client);
        client.stepWithin(100);
    }

    boolean areDone() {
        working.removeIf(SimulatedClient::isDone);
        return working.isEmpty();
    }

    @Override
    public String toString() {
        return working.toString();
    }
}
