/**
 * A small client of Kafka's protocol for command-line programs and the web page. It runs on the thread that calls it,
 * has no threads of its own, and one request at a time per connection.
 */
package io.barnabas.broker.client;
