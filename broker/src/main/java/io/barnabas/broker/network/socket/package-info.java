/** Socket options, and the ways in which responses are written to a socket. */
package io.barnabas.broker.network.socket;
