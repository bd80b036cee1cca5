package io.barnabas.broker.simulation.clients;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.barnabas.broker.simulation.MigrationWorld;
import io.barnabas.broker.simulation.Site;
import io.barnabas.broker.simulation.machines.EventQueue;
import io.barnabas.harness.migration.ClusterRole;
import io.barnabas.harness.migration.ObservedPermission;
import io.barnabas.protocol.ErrorCode;
import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.Uuid;
import io.barnabas.protocol.wire.ApiMessage;

/** An application of one topic that works in steps, until it is stopped. It starts again without any memory. */
public abstract class MigratingApplication {
    private static final long HURRIED_GAP_MS = 100;

    final MigrationWorld world;
    final EventQueue events;
    public final String name;
    final List<TopicPartition> places;
    public ClusterRole role;
    public String user;
    Site site;
    /** The clusters that have acknowledged a commit of its group, or have started its producer. */
    public final Set<ClusterRole> knownAt = EnumSet.noneOf(ClusterRole.class);

    private long gapMs;
    private EventQueue.Event nextStep;
    private boolean isWanted;
    private boolean isRunning;

    MigratingApplication(MigrationWorld world, String name, List<TopicPartition> places, long gapMs) {
        this.world = world;
        this.events = world.events();
        this.name = name;
        this.places = places;
        this.gapMs = gapMs;
    }

    public abstract List<ObservedPermission> needs(String user);

    abstract void reset();

    abstract void step(Runnable done);

    /** @param isOrderly false if its process is just killed */
    abstract void end(boolean isOrderly, Runnable done);

    public final String topic() {
        return places.get(0).topic();
    }

    public final boolean isRunning() {
        return isRunning;
    }

    public final void start(ClusterRole at, String user) {
        role = at;
        this.user = user;
        site = world.site(at).as(user);
        log("starts as " + user);
        reset();
        isWanted = true;
        isRunning = true;
        nextStep = events.afterMs(events.between(0, HURRIED_GAP_MS), () -> step(this::goOn));
    }

    public final void hurry() {
        gapMs = HURRIED_GAP_MS;
    }

    /** The step that is under way still ends. */
    public final void stop() {
        isWanted = false;
        if (isRunning && nextStep.cancel()) {
            goOn();
        }
    }

    private void goOn() {
        if (isWanted) {
            nextStep = events.afterMs(events.between(gapMs / 2, gapMs), () -> step(this::goOn));
        } else {
            end(events.chance(0.8), () -> {
                log("has stopped");
                isRunning = false;
            });
        }
    }

    /** Sends a request once. */
    final <R extends ApiMessage> void call(
            int node, ApiMessage request, int version, Runnable failed, Consumer<R> answered) {
        site.<R>send(node, request, version, response -> {
            if (Site.errorOf(response) == ErrorCode.NONE) {
                answered.accept(response);
            } else {
                log(Site.errorOf(response) + " for " + request.getClass().getSimpleName());
                failed.run();
            }
        });
    }

    /** Never a former one, whose old offsets would repeat records without any migration. */
    final int groupCoordinator() {
        int leader = site.partition(new TopicPartition("__consumer_offsets", 0)).leader();
        return leader < 0 ? site.anyNode() : leader;
    }

    final String newMemberId() {
        return new Uuid(events.random().nextLong(), events.random().nextLong()).toString();
    }

    final void log(String line) {
        events.log(name + " at " + site + ": " + line);
    }
}
