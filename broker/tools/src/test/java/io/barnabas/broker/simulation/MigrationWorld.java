package io.barnabas.broker.simulation;

import java.util.List;
import java.util.Set;

import io.barnabas.broker.simulation.checkers.RiskCauses;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.harness.migration.MigrationPromises;

/** What all parts of one run of {@link MigrationSimulation} share. */
public record MigrationWorld(
        SimulatedTime time,
        Site source,
        Site target,
        MigrationPromises promises,
        RiskCauses causes,
        Set<MigrationSituation> arisen) {
    public EventQueue events() {
        return time.events();
    }

    public Site site(ClusterRole role) {
        return role == ClusterRole.SOURCE ? source : target;
    }

    public <T> T anyOf(List<T> choices) {
        return choices.get(events().random().nextInt(choices.size()));
    }
}
