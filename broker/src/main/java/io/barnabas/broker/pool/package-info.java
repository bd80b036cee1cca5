/** Divides what is limited among principals, so that one of them cannot take it from all others. */
package io.barnabas.broker.pool;
