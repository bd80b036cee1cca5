/** Decides whether a new connection may stay, and limits it until it has authenticated. */
package io.barnabas.broker.network.admission;
