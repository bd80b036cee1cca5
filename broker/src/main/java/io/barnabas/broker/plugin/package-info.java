/**
 * Loads and calls classes that users have written for Apache Kafka. Kafka's interfaces come from the user's
 * kafka-clients, so they are known only by their names. The adapter for each kind lives beside the code that it serves.
 */
package io.barnabas.broker.plugin;
