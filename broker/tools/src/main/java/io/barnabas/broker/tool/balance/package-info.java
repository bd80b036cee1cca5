/** Carries out the planner's plans, for {@code cluster balance}, {@code cluster remove} and {@code topic replicate}. */
package io.barnabas.broker.tool.balance;
