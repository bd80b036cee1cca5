/**
 * The leader's side of share groups: which member holds which record. {@code InFlightRecords} and {@code RecordAcquisition} are the
 * rules, without I/O; {@code SharePartition} runs them on the worker of the partition.
 */
package io.barnabas.broker.share.partition;
