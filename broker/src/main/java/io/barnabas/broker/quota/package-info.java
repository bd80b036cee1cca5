/** Measures what clients use, and says how long they must wait. */
package io.barnabas.broker.quota;
