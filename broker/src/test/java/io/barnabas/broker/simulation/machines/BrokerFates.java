package io.barnabas.broker.simulation.machines;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.barnabas.broker.simulation.clients.LastResortElector;
import io.barnabas.metadata.image.PartitionImage;

/** What happens to the machines of a cluster over months: they go away, return, die for good and fill their disks. */
public final class BrokerFates {
    public static final int VOTERS = 3;
    public static final int REPLICAS = 3;

    private static final long MEASURE_MS = 250;

    private final SimulatedCluster cluster;
    private final EventQueue events;
    /** So small that the few records of a run take a noticeable share. */
    private final long diskBytes;

    /** What other programs have written to the disk of a node. */
    private final Map<Integer, Long> foreignBytes = new HashMap<>();

    private int planned;

    public BrokerFates(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.events = cluster.events();
        this.diskBytes = events.between(60_000, 150_000);
        measureDisks();
    }

    /** The ids of the nodes that run or will return. */
    public List<Integer> living() {
        return cluster.living();
    }

    /** Plans the begin or the end of a fault. */
    public void later(long delayMs, Runnable fault) {
        planned++;
        events.afterMs(delayMs, () -> {
            planned--;
            fault.run();
        });
    }

    /** Whether all that was planned has happened. */
    public boolean areOver() {
        return planned == 0;
    }

    /** Starts a new broker. */
    public void join() {
        cluster.join();
        measureDisk(cluster.size());
    }

    private int anyLiving() {
        var living = living();
        return living.get(events.random().nextInt(living.size()));
    }

    /** Kills a node for some time. */
    public void takeAway(long maxMs) {
        takeAway(anyLiving(), events.between(0, maxMs));
    }

    private void takeAway(int id, long forMs) {
        var machine = cluster.machine(id);
        if (machine.isUp()) {
            cluster.takeDown(machine, Crash.KILL);
            later(forMs, () -> {
                measureDisk(id);
                machine.start();
            });
        }
    }

    /** Kills one node again and again. */
    public void flap(int times, long periodMs) {
        int id = anyLiving();
        for (int i = 0; i < times; i++) {
            later(i * periodMs, () -> takeAway(id, events.between(0, periodMs / 2)));
        }
    }

    /** Kills one voter and most of the other nodes at once, as the loss of a rack does. The quorum goes on. */
    public void takeManyAway(long forMs) {
        int voter = (int) events.between(1, VOTERS);
        for (int id : living()) {
            if (id == voter || (id > VOTERS && events.chance(0.7))) {
                takeAway(id, forMs);
            }
        }
    }

    /** Ends a node for good, if the quorum, the committed records and their number of replicas can do without it. */
    public void killForGood() {
        int id = anyLiving();
        boolean isSpare = living().size() > REPLICAS
                && (id > VOTERS
                        || living().stream().filter(other -> other <= VOTERS).count() == VOTERS)
                && living().stream()
                        .allMatch(each -> cluster.machine(each).node().isServing())
                && partitions()
                        .allMatch(each -> each.isr().size() >= REPLICAS && living().containsAll(each.replicas()));
        if (isSpare) {
            if (events.chance(0.5)) {
                // The others then see its connections end.
                cluster.takeDown(cluster.machine(id), Crash.KILL);
            }
            cluster.takeDown(cluster.machine(id), Crash.FOR_GOOD);
            new LastResortElector(cluster, id, this::areOver).stepWithin(0);
        }
    }

    private Stream<PartitionImage> partitions() {
        return cluster.newestImage().topics().all().stream().flatMap(topic -> topic.partitions().stream());
    }

    /** Lets another program fill most of a disk. Sometimes it deletes its files later. */
    public void fillDisk(long maxMs) {
        int id = anyLiving();
        long percent = events.between(78, 95);
        events.log("node " + id + ": the disk is " + percent + " % full");
        foreignBytes.put(id, Math.max(0, diskBytes * percent / 100 - logBytes(id)));
        if (events.chance(0.3)) {
            later(events.between(0, maxMs), () -> free(id));
        }
    }

    /** Deletes the files of other programs until each replica of a partition has a disk with space. */
    public void freeEnoughDisks() {
        for (int id : living()) {
            if (roomy().size() < REPLICAS) {
                free(id);
            }
        }
    }

    public void free(int id) {
        if (foreignBytes.remove(id) != null) {
            events.log("node " + id + ": the disk has space again");
        }
    }

    /** The living nodes to whose disks only the broker has written. */
    public List<Integer> roomy() {
        return living().stream().filter(id -> !foreignBytes.containsKey(id)).toList();
    }

    public double usedPercent(int id) {
        return 100.0 * usedBytes(id) / diskBytes;
    }

    private long usedBytes(int id) {
        return Math.min(diskBytes, foreignBytes.getOrDefault(id, 0L) + logBytes(id));
    }

    private long logBytes(int id) {
        return cluster.machine(id).node().partitions().stream()
                .mapToLong(partition -> partition.log().view().sizeBytes())
                .sum();
    }

    private void measureDisk(int id) {
        cluster.machine(id).diskSpace(diskBytes - usedBytes(id), diskBytes);
    }

    private void measureDisks() {
        living().forEach(this::measureDisk);
        events.afterMs(MEASURE_MS, this::measureDisks);
    }
}
