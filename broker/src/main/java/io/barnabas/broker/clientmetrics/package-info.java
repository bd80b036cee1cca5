/**
 * Client telemetry (KIP-714): tells clients which of their metrics to push, and passes these on to an OTLP/HTTP
 * endpoint. Start with {@link io.barnabas.broker.clientmetrics.ClientMetrics}. The broker's own metrics are in the
 * package {@code telemetry}.
 */
package io.barnabas.broker.clientmetrics;
