package io.barnabas.broker.repair;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

import io.barnabas.broker.partition.Partitions;
import io.barnabas.broker.peer.Peers;
import io.barnabas.storage.file.UncachedReads;
import io.barnabas.storage.store.LogStore;

/**
 * What the repairs of a broker work with.
 *
 * @param thread runs one task at a time, which may wait for a disk
 * @param uncached for that thread
 * @param found counts the damaged ranges
 * @param copiedBytes counts what repairs take from other replicas and the object store
 */
record RepairContext(
        int brokerId,
        LogStore logs,
        Partitions partitions,
        Peers peers,
        Executor thread,
        UncachedReads uncached,
        LongAdder found,
        LongAdder copiedBytes) {}
