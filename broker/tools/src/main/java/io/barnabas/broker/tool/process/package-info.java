/** Finds the brokers that run on this machine, and their data. Start at {@code BrokerProcess}. */
package io.barnabas.broker.tool.process;
