/** Reads records. Start with {@code PartitionReader} and {@code GroupMember}. */
package io.barnabas.broker.client.consumer;
