/** The command-line programs behind the scripts in bin/. */
package io.barnabas.broker.tool;
