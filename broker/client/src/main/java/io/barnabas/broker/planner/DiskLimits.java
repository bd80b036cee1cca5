package io.barnabas.broker.planner;

/**
 * How full disks may get. The gap between the two limits keeps a replica from going back and forth.
 *
 * @param fillPercent no move fills a disk beyond this
 * @param relievePercent a disk that is fuller loses replicas, until it is at {@code fillPercent}
 */
public record DiskLimits(int fillPercent, int relievePercent) {
    public static final DiskLimits DEFAULT = new DiskLimits(80, 85);

    public DiskLimits {
        if (fillPercent < 0 || fillPercent > relievePercent || relievePercent > 100) {
            throw new IllegalArgumentException("Disk limits must rise from 0 to 100 percent, but are " + fillPercent
                    + " and " + relievePercent + ".");
        }
    }
}
