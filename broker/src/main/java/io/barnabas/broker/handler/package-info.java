/**
 * One handler for each API, in packages by subject. What they share is in {@link io.barnabas.broker.request}.
 */
package io.barnabas.broker.handler;
