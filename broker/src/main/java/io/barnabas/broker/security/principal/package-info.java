/** Principals as Kafka's plugins make and see them. */
package io.barnabas.broker.security.principal;
