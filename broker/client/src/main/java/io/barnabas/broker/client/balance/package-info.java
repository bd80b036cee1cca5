/**
 * Plans where replicas should be, without I/O, clock or randomness. {@link io.barnabas.broker.client.balance.Planner}
 * turns a {@link io.barnabas.broker.client.balance.Layout} into a {@link io.barnabas.broker.client.balance.Plan}.
 */
package io.barnabas.broker.client.balance;
