/** Finds out which Kafka user has sent an HTTP request. See decisions/0070. */
package io.barnabas.broker.http.auth;
