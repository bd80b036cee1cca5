/** What {@code barnabas fault} and the JUnit extension ask of a cluster. The brokers read the rules themselves. */
package io.barnabas.broker.client.fault;
