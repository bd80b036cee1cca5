/**
 * The interface of all handlers, and what they share. A {@link io.barnabas.broker.request.Handler} handles the requests
 * of one API. ApiVersions advertises the list in {@link io.barnabas.broker.request.HandlerRegistry}.
 */
package io.barnabas.broker.request;
