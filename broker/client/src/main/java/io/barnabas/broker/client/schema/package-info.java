/** Turns keys and values that have a schema into JSON and back, through a registry or with a file. */
package io.barnabas.broker.client.schema;
