/** What the leader of {@code _schemas-0} does for the registries of all brokers. It needs no registry itself. */
package io.barnabas.broker.registry.log;
