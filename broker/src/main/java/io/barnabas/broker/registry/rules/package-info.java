/**
 * The rules of the schema registry. They get an image and a request, and return records and an answer, without I/O or
 * threads. They throw {@code RegistryException} to refuse.
 */
package io.barnabas.broker.registry.rules;
