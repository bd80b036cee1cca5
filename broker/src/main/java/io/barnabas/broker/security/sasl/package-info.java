/** The broker's side of SASL: who a client is. No class here does I/O with the client. */
package io.barnabas.broker.security.sasl;
