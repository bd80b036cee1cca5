/** Text for people that both the broker and the command-line programs write. */
package io.barnabas.broker.text;
