/**
 * The automatic balance and repair of the active controller. {@link io.barnabas.broker.balance.ReplicaMover} runs {@code
 * BalanceRules}, which use no I/O, thread or clock. Each broker has a {@link io.barnabas.broker.balance.DiskReporter}.
 */
package io.barnabas.broker.balance;
