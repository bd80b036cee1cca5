/** Limits how often something is retried or logged. It is in this module because all others depend on it. */
package io.barnabas.protocol.pacing;
