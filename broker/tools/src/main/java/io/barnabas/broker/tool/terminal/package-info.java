/** The output of the command-line programs: tables, JSON and help. */
package io.barnabas.broker.tool.terminal;
