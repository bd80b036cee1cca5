/** What HTTP services are written against: requests, replies and the table of routes. See decisions/0070. */
package io.barnabas.broker.http;
