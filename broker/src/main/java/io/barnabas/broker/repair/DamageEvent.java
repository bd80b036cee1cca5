package io.barnabas.broker.repair;

import java.nio.file.Path;

import io.barnabas.protocol.TopicPartition;
import io.barnabas.protocol.damage.RepairState;
import io.barnabas.storage.damage.DamagedRange;

/**
 * A damaged range of a replica on this broker, and how far its repair is.
 *
 * @param file the segment
 * @param obstacle what the repair waits for; empty if that is nothing
 * @param sinceMs when the damage was found or, if the repair is over, when it has ended
 */
public record DamageEvent(
        TopicPartition partition, Path file, DamagedRange range, RepairState state, String obstacle, long sinceMs) {}
