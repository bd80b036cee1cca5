/** The commands of {@code bin/barnabas} that talk to brokers. {@code Commands} finds and runs them. */
package io.barnabas.broker.tool.command;
