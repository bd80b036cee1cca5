/** Keeps the metadata within the heap of each node, and each user within its share. */
package io.barnabas.metadata.controller.limits;
