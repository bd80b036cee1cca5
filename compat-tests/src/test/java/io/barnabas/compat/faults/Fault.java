package io.barnabas.compat.faults;

import java.util.ArrayList;
import java.util.List;

/** Something that happens to a cluster while its clients work. Its {@code toString} is its name in the table. */
interface Fault {
    /** Faults with the same setup follow each other, so that they share a cluster. */
    static List<Fault> all() {
        var all = new ArrayList<Fault>(List.of(NodeFault.values()));
        all.add(new OldVolume());
        all.addAll(List.of(AddressChange.values()));
        all.add(new FailingLookups());
        all.addAll(List.of(HungDisk.values()));
        all.addAll(List.of(ClockLeap.values()));
        all.add(new ConnectionLimit());
        all.add(new ProxyRestart());
        all.addAll(List.of(PowerCut.values()));
        all.addAll(List.of(DiskDamage.values()));
        return all;
    }

    boolean suits(Target target);

    default Setup setup() {
        return Setup.PLAIN;
    }

    /** Causes the fault and repairs it. Throws an exception if the cluster does something wrong meanwhile. */
    void cause(Scene scene) throws Exception;
}
