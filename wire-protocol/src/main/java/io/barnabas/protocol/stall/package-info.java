/** What brokers and the doctor share about logs whose retention or compaction is stuck. */
package io.barnabas.protocol.stall;
