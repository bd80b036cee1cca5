/** The one HTTP client of the nodes and the commands. */
package io.barnabas.broker.client.http;
