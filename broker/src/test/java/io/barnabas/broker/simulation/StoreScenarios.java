package io.barnabas.broker.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.barnabas.broker.simulation.checkers.SharedTopic;
import io.barnabas.broker.simulation.clients.ShareGroupCreator;
import io.barnabas.broker.simulation.clients.ShareLagAudit;
import io.barnabas.broker.simulation.clients.ShareMember;
import io.barnabas.broker.simulation.clients.Target;
import io.barnabas.broker.simulation.machines.Crash;
import io.barnabas.broker.simulation.machines.SimulatedProcess;
import io.barnabas.broker.simulation.machines.SimulatedStore.CallKind;
import io.barnabas.broker.simulation.machines.SimulatedStore.StoreCall;
import io.barnabas.broker.simulation.machines.StoreConnection;
import io.barnabas.broker.simulation.machines.StoreFaults;
import io.barnabas.broker.simulation.machines.StoreFaults.Fate;
import io.barnabas.protocol.message.FetchResponse;

/** Scenarios about uploads and reads. Each returns whether its situation arose. */
final class StoreScenarios {
    /** As many uploads as an index lists one by one. */
    private static final int GROUP_SIZE = 256;

    private StoreScenarios() {}

    /** Processes die before, after and in the middle of the calls of uploads and deletions. */
    static boolean killsAtCalls(TieringRun run) {
        run.createTopics();
        run.load();
        run.disturbStore();
        run.deleteRecords(3);
        var kills = new AtomicInteger();
        for (var kind : List.of(
                CallKind.PUT, List.of(CallKind.values()).get(run.events.random().nextInt(4)), CallKind.DELETE)) {
            run.time.passUpTo(TieringRun.BUSY_MS / 2);
            run.store
                    .faults()
                    .once(call -> call.kind() == kind && call.isOfPartition() && run.events.chance(0.5), call -> {
                        kills.incrementAndGet();
                        return kill(run, call);
                    });
        }
        run.awaitClients();
        run.time.passUpTo(1_000);
        run.finish();
        return kills.get() > 0;
    }

    private static Fate kill(TieringRun run, StoreCall call) {
        run.events.log("store: " + call + " is its last call");
        // After a call that has worked, the process may get as far as the controller.
        var fate = List.of(Fate.REFUSED, Fate.FAILS_AFTER_ITS_EFFECT, Fate.BREAKS_OFF, Fate.WORKS)
                .get(run.events.random().nextInt(4));
        run.events.afterMs(fate == Fate.WORKS ? run.events.between(0, 15) : 0, () -> {
            if (call.process().isAlive()) {
                run.cluster.crash(run.cluster.machine(call.process().nodeId()), Crash.KILL, false);
            }
        });
        return fate;
    }

    /** A leader is paused or cut off in the middle of an upload, and goes on with it after its successor has begun. */
    static boolean deposedLeader(TieringRun run) {
        run.createTopics();
        run.load();
        run.disturbStore();
        var lateCalls = new AtomicInteger();
        run.store.watch(call -> lateCalls.addAndGet(
                call.kind() != CallKind.GET
                                && call.isOfPartition()
                                && call.process().nodeId() != run.tiered().leader()
                        ? 1
                        : 0));
        run.time.passUpTo(2_000);
        var deposed = new ArrayList<SimulatedProcess>();
        run.store.faults().once(call -> call.kind() == CallKind.PUT && call.isOfPartition(), call -> {
            deposed.add(call.process());
            return Fate.WORKS;
        });
        run.produce();
        run.time.await("the leader uploads", () -> !deposed.isEmpty());
        var process = deposed.get(0);
        run.events.log("node " + process.nodeId() + " is paused and cut off");
        process.pause();
        run.cluster.network().isolate(process.nodeId());
        run.await(
                "another node leads",
                () -> run.tiered().leader() > 0 && run.tiered().leader() != process.nodeId());
        run.time.passUpTo(2_000);
        if (run.events.chance(0.3)) {
            run.cluster.network().heal();
        }
        process.resume();
        run.time.passUpTo(1_000);
        run.cluster.network().heal();
        run.finish();
        return lateCalls.get() > 0;
    }

    /** Transactions span several uploads, and their markers come in a later one or are still local. */
    static boolean lateAborts(TieringRun run) {
        run.createTopics(run.cluster.size(), Map.of("internal.segment.bytes", run.number(250, 500)));
        run.produce();
        run.transact();
        run.transact();
        run.topics().forEach(topic -> run.read(topic, true, Integer.MAX_VALUE));
        run.disturb();
        run.time.pass(TieringRun.BUSY_MS);
        run.finish();
        return run.hasDownloaded()
                && run.tiered().uploaded().chain().stream().anyMatch(upload -> upload.index().aborted().stream()
                        .anyMatch(
                                aborted -> aborted.lastOffset() >= upload.line().endOffset()));
    }

    /** While the store is down, producers and readers of local records go on. */
    static boolean storeIsDown(TieringRun run) {
        run.createTopics();
        run.load();
        run.time.pass(run.events.between(1_000, 3_000));
        run.store.faults().outage(StoreFaults.ALL_NODES, Integer.MAX_VALUE);
        run.time.pass(StoreConnection.TIMEOUT_MS);
        long tieredEnd = run.tiered().uploaded().pointer().endOffset();
        run.produce();
        run.plan(2, () -> run.cluster.crash(Crash.KILL, false));
        run.awaitClients();
        var topic = run.tiered();
        long offset = run.admin.write(topic, 4_711L << 20, 0);
        run.admin.<FetchResponse>ask(
                topic::leader,
                () -> topic.target().fetch(-1, offset, 1_000, false),
                Target.FETCH_VERSION,
                response -> response.responses()
                                .get(0)
                                .partitions()
                                .get(0)
                                .records()
                                .sizeBytes()
                        > 0);
        run.finish();
        return tieredEnd > 0;
    }

    /** An object is lost or damaged. A consumer stays at its first offset until an operator has put it back. */
    static boolean lostObject(TieringRun run) {
        run.createTopics();
        run.produce();
        run.calm();
        run.awaitUploads();
        var topic = run.tiered();
        var chain = topic.uploaded().chain();
        var upload = chain.get(run.events.random().nextInt((chain.size() + 1) / 2));
        run.time.pass(2_000);
        if (!topic.allHave(view -> view.localStartOffset() >= upload.line().endOffset())) {
            run.finish();
            return false;
        }
        var key = upload.keys().get(run.events.random().nextInt(upload.keys().size()));
        var content = damage(run, key);
        // The leader has the index in its heap.
        run.cluster.crash(run.cluster.machine(topic.leader()), Crash.KILL, false);
        var reader = run.read(topic, run.events.chance(0.5), 1);
        run.await("the consumer gets errors", () -> reader.storageErrors() >= 3 || reader.isDone());
        topic.history()
                .check(
                        !reader.isDone() && reader.offset() == upload.line().firstOffset(),
                        "has served offset " + reader.offset() + " without " + key);
        run.store.objects().put(key, content);
        run.await("the consumer goes on", reader::isDone);
        run.finish();
        return true;
    }

    /** Returns what the object was. */
    private static byte[] damage(TieringRun run, String key) {
        run.events.log("store: " + key + " is damaged");
        var content = run.store.objects().remove(key);
        int at = run.events.random().nextInt(content.length);
        if (run.events.chance(0.6)) {
            var damaged = Arrays.copyOf(content, run.events.chance(0.5) ? at + 1 : content.length);
            damaged[at] ^= 1;
            run.store.objects().put(key, damaged);
        }
        return content;
    }

    /** A partition has so many uploads that its index puts them into groups. */
    static boolean manyUploads(TieringRun run) {
        run.createTopics(1, Map.of("internal.segment.bytes", "100"));
        run.store.faults().failSome(0.01);
        int count = (int) run.events.between(GROUP_SIZE + 2, GROUP_SIZE + 30);
        for (int sequence = 0; sequence < count; sequence++) {
            for (var topic : run.topics()) {
                run.admin.write(topic, 4_711L << 20, sequence);
            }
        }
        run.awaitUploads();
        boolean hasGroups = run.tiered().uploaded().chain().size() > GROUP_SIZE;
        run.cluster.crash(Crash.KILL, false);
        if (run.events.chance(0.7)) {
            run.deleteRecords(2);
        }
        run.finish();
        return hasGroups;
    }

    /** A share group begins when the first records are only in the store. */
    static boolean shareGroup(TieringRun run) {
        long lockMs = run.events.between(1_000, 3_000);
        for (var name : List.of("tiered", "plain")) {
            run.begin(new ShareGroupCreator(run.cluster, SharedTopic.groupOf(name), lockMs, () -> {}));
        }
        run.awaitClients();
        run.createTopics();
        run.produce();
        run.time.pass(run.events.between(2_000, 4_000));
        boolean isRemote = run.tiered().allHave(view -> view.localStartOffset() > 0);
        var shared = run.topics().stream()
                .map(topic -> new SharedTopic(run.cluster, List.of(topic.target()), lockMs))
                .toList();
        long steadyNs = run.events.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TieringRun.BUSY_MS);
        shared.forEach(topic -> ShareMember.start(run.cluster, "sharer of " + topic.name(), topic, steadyNs));
        run.disturb();
        run.time.pass(TieringRun.BUSY_MS);
        run.calm();
        shared.forEach(topic -> run.begin(new ShareLagAudit(run.cluster, topic)));
        run.finish();
        shared.forEach(SharedTopic::complete);
        return isRemote;
    }
}
