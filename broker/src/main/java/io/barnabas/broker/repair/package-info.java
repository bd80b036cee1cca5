/** Checks the replicas of a broker for damage, and repairs them from the others. See decision 20 of storage. */
package io.barnabas.broker.repair;
