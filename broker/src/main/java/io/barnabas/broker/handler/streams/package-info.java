/** The handlers of the APIs of streams groups (KIP-1071). */
package io.barnabas.broker.handler.streams;
