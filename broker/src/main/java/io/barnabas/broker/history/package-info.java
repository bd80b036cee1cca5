/**
 * Keeps the logs of a broker from metadata with another history: that of a controller that came back empty, from a
 * backup, or from a copy of the cluster. See decision 12 of raft-metadata.
 */
package io.barnabas.broker.history;
