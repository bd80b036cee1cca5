/** Finds damage in logs, and mends it with the batches of other replicas. See decisions/0020. */
package io.barnabas.storage.repair;
