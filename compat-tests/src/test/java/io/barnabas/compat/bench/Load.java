package io.barnabas.compat.bench;

import java.nio.file.Path;
import java.util.OptionalDouble;

/** A load that runs repeatedly on both brokers in turn. */
interface Load {
    /** The beginning of the names of its figures. Also selects the load on the command line. */
    String name();

    /** Prepares a broker once. This is not measured. */
    default void prepare(Contender contender) throws Exception {}

    /** Runs the load once. */
    Work run(Contender contender) throws Exception;

    /** The CPU time of a plain loop that moves the bytes of one run; empty if the load is not about bytes. */
    default OptionalDouble floorCpuS(Path folder) throws Exception {
        return OptionalDouble.empty();
    }

    /** Called once after all rounds. This is not measured. */
    default void finish(Contender contender) throws Exception {}

    /**
     * The amount of work that was done.
     *
     * @param count number of {@code unit}s
     * @param unit the unit by which the broker's CPU time is divided
     */
    record Work(double count, Unit unit, double seconds) {
        /** CPU time in the unit's terms. */
        double cost(double cpuS) {
            return cpuS * unit.perSecond / count;
        }
    }

    /** The units in which CPU time is reported. */
    enum Unit {
        REQUEST("broker CPU, µs per request", "requests/s", 1e6),
        TRANSACTION("broker CPU, µs per transaction", "transactions/s", 1e6),
        RECORD("broker CPU, µs per record", "records/s", 1e6),
        GIB("broker CPU, s per GiB", "GiB/s", 1);

        final String cpu;
        final String rate;
        final double perSecond;

        Unit(String cpu, String rate, double perSecond) {
            this.cpu = cpu;
            this.rate = rate;
            this.perSecond = perSecond;
        }
    }
}
