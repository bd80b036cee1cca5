/** The commands that start and stop the processes of brokers, with their options and help. */
package io.barnabas.broker.tool.launch;
