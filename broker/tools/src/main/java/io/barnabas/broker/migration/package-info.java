/**
 * Moves the data of a single node from Apache Kafka to Barnabas and back. The partitions stay where they are, because
 * both products write the same files; only the cluster metadata is translated. Used by command-line programs, while no
 * broker runs. Start reading at {@link io.barnabas.broker.migration.Adoption}.
 */
package io.barnabas.broker.migration;
