/**
 * The HTTP server of the admin port. It serves requests without a body, on a bounded number of connections, among which
 * slow and idle clients make room. See decisions/0035.
 */
package io.barnabas.broker.http;
