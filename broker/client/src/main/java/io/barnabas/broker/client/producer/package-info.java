/** Writes records. Start with {@code TopicWriter}. */
package io.barnabas.broker.client.producer;
