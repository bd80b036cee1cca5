/**
 * How this node gets the metadata: as a voter of the quorum, or by following one. Also notices when other nodes end.
 */
package io.barnabas.broker.controlplane.quorum;
