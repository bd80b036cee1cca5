/** Moves the records of tiered topics to the object store, reads them there, and deletes them. See decisions/0052. */
package io.barnabas.broker.tier;
