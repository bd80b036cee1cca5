/** Tells whole batches from damaged ones, and remembers what a log should have. See decisions/0020. */
package io.barnabas.storage.damage;
