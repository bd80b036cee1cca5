/** The types about the topic of the schema registry that all modules share. */
package io.barnabas.protocol.schema;
