package io.barnabas.broker.simulation;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.barnabas.broker.registry.state.QualifiedSubject;
import io.barnabas.broker.simulation.checkers.RegistryLedger;
import io.barnabas.broker.simulation.checkers.RiskCauses;
import io.barnabas.broker.simulation.checkers.UnexpectedFailures;
import io.barnabas.broker.simulation.clients.RegistryCalls;
import io.barnabas.broker.simulation.clients.RoutingClient;
import io.barnabas.broker.simulation.everything.RegistryLoad;
import io.barnabas.broker.simulation.machines.BrokerFates;
import io.barnabas.broker.simulation.machines.CommandProcess;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.broker.simulation.machines.SimulatedNetwork;
import io.barnabas.broker.simulation.machines.SimulatedTime;
import io.barnabas.harness.SeedRange;
import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.harness.migration.MigrationPromises;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.barnabas.harness.migration.ClusterRole.SOURCE;
import static io.barnabas.harness.migration.ClusterRole.TARGET;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Moves a registry by the guide, with the real command lines, while nodes and commands are killed. One {@link
 * RegistryLedger} judges the answers of both clusters.
 */
@Tag("slow")
@Tag("suite-schemas")
class SchemaMigrationSimulation {
    @Test
    void anIdMeansOneSchemaInBothClusters() {
        Seeds.run(SeedRange.of(1, 2), SchemaMigrationSimulation::run);
    }

    @Test
    @Tag("long")
    void alsoWithManySeeds() {
        Seeds.run(SeedRange.of(3, 40), SchemaMigrationSimulation::run);
    }

    private static void run(long seed) {
        var events = new EventQueue(seed, Integer.MAX_VALUE);
        try (var failures = new UnexpectedFailures(!SeedRange.isOneChosen())) {
            new MovingRegistry(new SimulatedTime(events, failures)).run(/* isForced= */ seed % 2 == 0);
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("Seed " + seed + " fails: " + e.getMessage() + "\n" + events.history(), e);
        }
    }

    private static final class MovingRegistry {
        private final SimulatedTime time;
        private final EventQueue events;
        private final MigrationWorld world;
        private final MigrationShell shell;
        private final RegistryLedger ledger;
        private int schemas;

        MovingRegistry(SimulatedTime time) {
            this.time = time;
            events = time.events();
            ledger = new RegistryLedger(events);
            world = new MigrationWorld(
                    time,
                    start("source"),
                    start("target"),
                    new MigrationPromises(),
                    new RiskCauses(),
                    EnumSet.noneOf(MigrationSituation.class));
            world.target().cluster.network().findSourceIn(world.source().cluster.network());
            shell = new MigrationShell(
                    world, RandomAccessRules.ADMIN, line -> {}, new MigratingUsers(world), Path.of("no-passwords"));
        }

        private Site start(String name) {
            var network = new SimulatedNetwork(events, name);
            var settings = RegistryLoad.enable(network, Map.of("authorizer.class.name", ""));
            var site = new Site(
                    time, network, events.chance(0.5) ? BrokerFates.VOTERS : 1, /* isDurable= */ true, settings);
            site.awaitRest();
            return site;
        }

        void run(boolean isForced) {
            register(SOURCE);
            insist(TARGET, "mirror start --yes --from " + shell.sourceServers());
            register(SOURCE);
            if (isForced) {
                insist(TARGET, "mirror cut-over --force --yes");
                insist(TARGET, "schema take-over --yes");
                register(SOURCE);
                register(TARGET);
                return;
            }
            insist(SOURCE, "schema release --yes");
            insist(TARGET, "mirror cut-over --writers-stopped --quiet-time 1 --yes");
            continueAt(TARGET);
            insist(TARGET, "mirror back --quiet-time 1 --yes");
            continueAt(SOURCE);
        }

        private void continueAt(ClusterRole role) {
            insist(role, "schema take-over --yes");
            register(role);
            time.pass(1);
            await(calls(role).lookUpAll(events.nowMs()));
        }

        private void register(ClusterRole role) {
            for (var context : List.of("", ":.other:", "")) {
                schemas++;
                var call = calls(role).register(QualifiedSubject.parse(context + "subject" + schemas), schemas);
                time.passUpTo(20);
                if (events.chance(0.15)) {
                    kill(world.site(role));
                }
                await(call);
            }
        }

        private RegistryCalls calls(ClusterRole role) {
            var cluster = world.site(role).cluster;
            return new RegistryCalls(new RoutingClient(cluster, "schema client"), ledger, cluster::any);
        }

        private void await(CompletableFuture<Void> call) {
            time.poll("the registry answers", call::isDone);
            call.join();
        }

        /** A command that meets a fault must succeed when it is repeated without one. */
        private void insist(ClusterRole role, String line) {
            var site = world.site(world.anyOf(List.of(SOURCE, TARGET)));
            Consumer<CommandProcess> fault = events.chance(0.5) ? CommandProcess::kill : unharmed -> kill(site);
            if (shell.run(role, line, process -> process.plan(request -> events.chance(0.02), fault))
                            .code()
                    != 0) {
                world.source().awaitHealth();
                world.target().awaitHealth();
                var answer = shell.run(role, line, process -> {});
                assertEquals(0, answer.code(), answer.text());
            }
        }

        private static void kill(Site site) {
            site.crash(site.anyNode(), Crash.KILL);
        }
    }
}
