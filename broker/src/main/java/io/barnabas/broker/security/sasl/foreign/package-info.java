/**
 * Logins in which a plugin takes part. They run on the SASL servers of the user's kafka-clients, because principal
 * builders cast to those classes, and because they decide which text of a handler reaches the client.
 */
package io.barnabas.broker.security.sasl.foreign;
