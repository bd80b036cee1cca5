/**
 * The active controller's mover of replicas, for jobs, repairs and the automatic balance. {@link
 * io.barnabas.broker.balance.ReplicaMover} runs {@code MoverRules}, which use no I/O, thread or clock. Each broker has a
 * {@link io.barnabas.broker.balance.DiskReporter}.
 */
package io.barnabas.broker.balance;
