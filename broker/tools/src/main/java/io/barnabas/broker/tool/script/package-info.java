/** Programs that behave like Apache Kafka's scripts of the same names: same options, output and exit codes. */
package io.barnabas.broker.tool.script;
